package io.waystation.management.core.feature;

import io.waystation.management.Dynamic;
import io.waystation.management.ManagementException.Reason;

import java.lang.reflect.Constructor;
import java.lang.reflect.Parameter;
import java.lang.reflect.ParameterizedType;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * One user's instances of the {@linkplain ManagementFeature#endpoints endpoint classes}, created on
 * first use. Thread-safe.
 *
 * <p>Such a class has one constructor, whose arguments are selected by type. Each is an object of
 * the session, such as its {@code ActionContext}; one of the {@link NodeServices}; another endpoint
 * class; a {@link Dynamic} service; or a record of these.
 */
@SuppressWarnings("ReferenceEquality") // identity is meant
public final class UserServices {
    private final NodeServices node;
    private final Object[] session;
    private final Map<Class<?>, Object> instances = new HashMap<>();
    private final Map<NodeServices, UserServices> ofPlugins = new HashMap<>();

    /** Starts with the objects that identify the user, such as the {@code Session}. */
    public UserServices(NodeServices node, Object... session) {
        this.node = node;
        this.session = session;
        Stream.of(session).forEach(each -> instances.put(each.getClass(), each));
    }

    /**
     * Returns the user's instance of a type.
     *
     * @throws IllegalStateException if the type, or one that it needs, is not registered
     */
    public synchronized <T> T get(Class<T> type) {
        // Not computeIfAbsent, because creating an instance adds those that it needs.
        Object instance = instances.get(type);
        if (instance == null) {
            instance = node.provide(type, this);
            instances.put(type, instance);
        }
        return type.cast(instance);
    }

    /**
     * Like {@link #get}, but includes the plugins' classes, and refuses the node's services, which
     * check no permissions.
     */
    public <T> T endpoint(Class<T> type) {
        if (node.has(type)) {
            throw new IllegalStateException(type.getName() + " is not an endpoint class");
        }
        Optional<NodeServices> plugin = node.plugins().scopeOf(type);
        if (plugin.isPresent()) {
            return ofPlugin(plugin.get()).get(type);
        }
        // A plugin's page can stay open in a browser after the plugin has stopped.
        if (type.getClassLoader() != UserServices.class.getClassLoader()) {
            throw Reason.NOT_FOUND.because(
                    "PLUGIN_GONE", "The plugin was stopped or removed. Reload the page");
        }
        return get(type);
    }

    private synchronized UserServices ofPlugin(NodeServices scope) {
        ofPlugins.keySet().retainAll(node.plugins().scopes());
        return ofPlugins.computeIfAbsent(scope, _ -> new UserServices(scope, session));
    }

    Object construct(Class<?> type) {
        Constructor<?>[] constructors = type.getDeclaredConstructors();
        if (constructors.length != 1) {
            throw new IllegalStateException(type.getName() + " must have one constructor");
        }
        Constructor<?> constructor = constructors[0];
        constructor.setAccessible(true);
        try {
            return constructor.newInstance(
                    Stream.of(constructor.getParameters()).map(this::argument).toArray());
        } catch (ReflectiveOperationException | IllegalStateException e) {
            throw new IllegalStateException("Cannot create " + type.getName(), e);
        }
    }

    private Object argument(Parameter parameter) {
        return parameter.getParameterizedType() instanceof ParameterizedType generic
                        && generic.getRawType() == Dynamic.class
                ? node.dynamic((Class<?>) generic.getActualTypeArguments()[0])
                : get(parameter.getType());
    }
}
