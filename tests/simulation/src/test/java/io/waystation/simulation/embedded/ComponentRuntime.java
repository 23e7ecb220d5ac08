package io.waystation.simulation.embedded;

import org.apache.felix.framework.Felix;
import org.jspecify.annotations.Nullable;
import org.osgi.framework.BundleActivator;
import org.osgi.framework.BundleContext;
import org.osgi.framework.BundleException;
import org.osgi.framework.FrameworkUtil;
import org.osgi.framework.InvalidSyntaxException;
import org.osgi.framework.ServiceReference;
import org.osgi.service.component.ComponentContext;
import org.osgi.util.tracker.ServiceTracker;

import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Parameter;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Proxy;
import java.lang.reflect.Type;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BiFunction;
import java.util.function.Consumer;

/**
 * Activates OSGi components from the class path, with Apache Felix as their service registry. All
 * nodes share the loaded classes, so a node starts in milliseconds. Not thread-safe.
 */
final class ComponentRuntime implements AutoCloseable {
    private final Felix framework;
    private final Map<String, Object> settings;
    private final BiFunction<Class<?>, Object, Object> decorator;
    private final Set<String> enabled = new HashSet<>();
    private final Deque<Runnable> undo = new ArrayDeque<>();

    /**
     * Starts an Apache Felix OSGi framework without any bundles.
     *
     * @param decorator a function that can wrap a service before it is injected into a constructor;
     *     it receives the service's type and instance
     */
    ComponentRuntime(
            Path storage,
            Map<String, Object> settings,
            BiFunction<Class<?>, Object, Object> decorator)
            throws BundleException {
        this.settings = settings;
        this.decorator = decorator;
        Map<String, String> properties = new HashMap<>();
        properties.put("org.osgi.framework.storage", storage.toString());
        properties.put("org.osgi.framework.storage.clean", "onFirstInit");
        properties.put("org.osgi.framework.system.packages", "org.osgi.framework");
        properties.put("org.osgi.framework.startlevel.beginning", "50");
        properties.put("waystation.install", storage.getParent().toString());
        properties.put("waystation.startedMs", Long.toString(System.currentTimeMillis()));
        properties.put("felix.cache.locking", "false");
        properties.put("felix.service.urlhandlers", "false");
        // A test plugin is only a manifest, and takes its classes from the class path.
        properties.put("org.osgi.framework.bundle.parent", "framework");
        properties.put("org.osgi.framework.bootdelegation", "*");
        properties.put("felix.fileinstall.dir", storage.resolveSibling("plugins").toString());
        properties.put("felix.fileinstall.tmpdir", storage.resolve("watcher").toString());
        properties.put("felix.fileinstall.filter", ".*\\.jar");
        properties.put("felix.fileinstall.subdir.mode", "skip");
        properties.put("felix.fileinstall.poll", "100");
        properties.put("felix.fileinstall.noInitialDelay", "true");
        framework = new Felix(properties);
        framework.start();
    }

    /** Loads the jars in the directory {@code plugins} beside the storage, until it is closed. */
    void watchPlugins() throws Exception {
        BundleActivator watcher =
                Class.forName("org.apache.felix.fileinstall.internal.FileInstall")
                        .asSubclass(BundleActivator.class)
                        .getConstructor()
                        .newInstance();
        watcher.start(context());
        undo.push(() -> {
            try {
                watcher.stop(context());
            } catch (Exception e) {
                throw new IllegalStateException(e);
            }
        });
    }

    BundleContext context() {
        return framework.getBundleContext();
    }

    <T> Optional<T> service(Class<T> type) {
        return Optional.ofNullable(context().getServiceReference(type)).map(context()::getService);
    }

    /** Activates each enabled component as soon as its references are satisfied. */
    void activate(List<ComponentType> types, Consumer<Class<?>> beforeEach)
            throws ReflectiveOperationException {
        List<ComponentType> waiting = new ArrayList<>(types);
        for (int i = 0; i < waiting.size(); i++) {
            if (isEnabled(waiting.get(i)) && tryActivate(waiting.get(i), beforeEach)) {
                waiting.remove(i);
                i = -1;
            }
        }
        List<Class<?>> unsatisfied =
                waiting.stream()
                        .filter(this::isEnabled)
                        .<Class<?>>map(ComponentType::type)
                        .toList();
        if (!unsatisfied.isEmpty()) {
            throw new AssertionError("Components with missing references: " + unsatisfied);
        }
    }

    private boolean isEnabled(ComponentType type) {
        return type.isEnabled() || enabled.contains(type.type().getName());
    }

    private boolean tryActivate(ComponentType type, Consumer<Class<?>> before)
            throws ReflectiveOperationException {
        Constructor<?> constructor = type.constructor();
        List<Object> arguments = new ArrayList<>();
        for (Parameter parameter : constructor.getParameters()) {
            Object argument = argument(parameter, type.target(arguments.size()).orElse(null));
            if (argument == null) {
                return false;
            }
            arguments.add(argument);
        }
        before.accept(type.type());
        Object component = constructor.newInstance(arguments.toArray());
        type.deactivateMethod().ifPresent(method -> undo.push(() -> call(method, component)));
        type.referenceFields().forEach(field -> inject(component, field));
        for (Method bind : type.bindMethods()) {
            String name =
                    bind.getName().replaceFirst("^bind", "unbind").replaceFirst("^add", "remove");
            Method unbind = type.type().getMethod(name, bind.getParameterTypes());
            track(
                    bind.getParameterTypes()[0],
                    service -> call(bind, component, service),
                    service -> call(unbind, component, service));
        }
        for (Class<?> service : type.services()) {
            undo.push(
                    context()
                                    .registerService(
                                            service.getName(),
                                            component,
                                            FrameworkUtil.asDictionary(type.serviceProperties()))
                            ::unregister);
        }
        return true;
    }

    private @Nullable Object argument(Parameter parameter, @Nullable String filter) {
        Class<?> type = parameter.getType();
        if (type.isAnnotation()) {
            return proxy(type, (_, method, _) -> setting(method));
        } else if (type == Map.class) {
            return settings;
        } else if (type == BundleContext.class) {
            return context();
        } else if (type == ComponentContext.class) {
            return proxy(type, (_, method, arguments) -> componentContext(method, arguments));
        } else if (type == ServiceReference.class) {
            return context().getServiceReference(typeArgument(parameter.getParameterizedType()));
        }
        try {
            ServiceReference<?>[] found = context().getServiceReferences(type.getName(), filter);
            return found == null ? null : decorator.apply(type, context().getService(found[0]));
        } catch (InvalidSyntaxException e) {
            throw new IllegalStateException(e);
        }
    }

    private @Nullable Object setting(Method method) {
        Object value =
                settings.getOrDefault(method.getName().replace('_', '.'), method.getDefaultValue());
        if (method.getReturnType() == int.class) {
            return value == null ? 0 : ((Number) value).intValue();
        } else if (method.getReturnType() == long.class) {
            return value == null ? 0L : ((Number) value).longValue();
        } else if (method.getReturnType() == boolean.class) {
            return Boolean.valueOf(String.valueOf(value));
        }
        return method.getReturnType() == String.class && value != null ? value.toString() : value;
    }

    private @Nullable Object componentContext(Method method, Object[] arguments) {
        switch (method.getName()) {
            case "getBundleContext" -> {
                return context();
            }
            case "enableComponent" -> enabled.add((String) arguments[0]);
            case "disableComponent" -> enabled.remove((String) arguments[0]);
            default -> throw new UnsupportedOperationException(method.toString());
        }
        return null;
    }

    private void inject(Object component, Field field) {
        boolean isMultiple = field.getType() == List.class;
        List<Object> bound = new CopyOnWriteArrayList<>();
        Runnable update =
                () -> {
                    try {
                        field.setAccessible(true);
                        field.set(
                                component,
                                isMultiple ? bound : bound.stream().findFirst().orElse(null));
                    } catch (IllegalAccessException e) {
                        throw new LinkageError(field.toString(), e);
                    }
                };
        update.run();
        track(
                isMultiple ? typeArgument(field.getGenericType()) : field.getType(),
                service -> {
                    bound.add(service);
                    update.run();
                },
                service -> {
                    bound.remove(service);
                    update.run();
                });
    }

    private void track(Class<?> type, Consumer<Object> added, Consumer<Object> removed) {
        ServiceTracker<Object, Object> tracker =
                new ServiceTracker<>(context(), type.getName(), null) {
                    @Override
                    public Object addingService(ServiceReference<Object> reference) {
                        Object service = super.addingService(reference);
                        added.accept(service);
                        return service;
                    }

                    @Override
                    public void removedService(ServiceReference<Object> reference, Object service) {
                        removed.accept(service);
                    }
                };
        tracker.open();
        undo.push(tracker::close);
    }

    private static Class<?> typeArgument(Type generic) {
        return (Class<?>) ((ParameterizedType) generic).getActualTypeArguments()[0];
    }

    static <T> T proxy(Class<T> type, InvocationHandler handler) {
        return type.cast(
                Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
    }

    /**
     * Invokes a method on the target of a dynamic proxy, and rethrows the method's own exception
     * unwrapped.
     */
    static @Nullable Object forward(Method method, Object target, Object @Nullable [] arguments)
            throws Throwable {
        try {
            return method.invoke(target, arguments);
        } catch (InvocationTargetException e) {
            throw e.getCause();
        }
    }

    private static void call(Method method, Object target, Object... arguments) {
        try {
            method.invoke(target, arguments);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(method + " failed", e);
        }
    }

    @Override
    public void close() throws BundleException {
        while (!undo.isEmpty()) {
            undo.pop().run();
        }
        framework.stop();
    }
}
