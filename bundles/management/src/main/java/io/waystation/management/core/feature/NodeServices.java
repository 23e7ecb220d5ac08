package io.waystation.management.core.feature;

import io.waystation.internal.alarm.NodeAlarmSource;
import io.waystation.management.Dynamic;
import io.waystation.management.core.rpc.CallServer;
import io.waystation.management.core.rpc.NodeCall;
import io.waystation.management.core.rpc.NodeCalls;

import org.osgi.framework.BundleContext;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;

/**
 * The services that all users of a node share, by type, and their lifecycle. Thread-safe.
 *
 * <p>Only {@link ManagementFeature#start} and other wiring should use it. Any other class receives
 * what it needs through its constructor.
 */
public final class NodeServices implements CallServer, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(NodeServices.class);

    private final Map<Class<?>, Object> services = new ConcurrentHashMap<>();
    private final Map<Class<?>, Function<UserServices, ?>> userFactories =
            new ConcurrentHashMap<>();
    private final List<Runnable> startTasks = new CopyOnWriteArrayList<>();
    private final List<Runnable> pollTasks = new CopyOnWriteArrayList<>();
    private final Deque<Runnable> stopTasks = new ConcurrentLinkedDeque<>();
    private final PluginFeatures plugins = new PluginFeatures(this);

    /** Returns the features that optional plugins have added. */
    public PluginFeatures plugins() {
        return plugins;
    }

    /** Returns a copy with a lifecycle of its own, for a plugin's bundle. */
    NodeServices copyFor(BundleContext bundle) {
        NodeServices copy = new NodeServices();
        copy.services.putAll(services);
        copy.services.put(BundleContext.class, bundle);
        copy.userFactories.putAll(userFactories);
        return copy;
    }

    /** Adds a service under its own class, and returns it. */
    public <T> T add(T service) {
        put(service.getClass(), service);
        return service;
    }

    /** Adds a service under an interface, and returns it. */
    public <T> T add(Class<T> type, T service) {
        put(type, service);
        return service;
    }

    private void put(Class<?> type, Object service) {
        if (services.putIfAbsent(type, service) != null) {
            throw new IllegalStateException(type.getName() + " is added twice");
        }
    }

    /**
     * Returns a service.
     *
     * @throws IllegalStateException if no feature has added it yet
     */
    public <T> T get(Class<T> type) {
        Object service = services.get(type);
        if (service == null) {
            throw new IllegalStateException("No feature has added " + type.getName());
        }
        return type.cast(service);
    }

    /**
     * Sets how a user's instance is created, where the types of its constructor's parameters do not
     * suffice.
     */
    public <T> void perUser(Class<T> type, Function<UserServices, T> factory) {
        userFactories.put(type, factory);
    }

    /** Returns a service of another bundle or component, which need not run now. */
    public <T> Dynamic<T> dynamic(Class<T> type) {
        return Dynamic.in(get(BundleContext.class), type);
    }

    /** Reports a source's alarms as this node's, until the feature stops. */
    public void alarms(NodeAlarmSource source) {
        publish(NodeAlarmSource.class, source);
    }

    /** Registers an OSGi service until the feature stops. */
    public <T> void publish(Class<T> type, T service) {
        onStop(get(BundleContext.class).registerService(type, service, null)::unregister);
    }

    @Override
    public <Q, R> void serve(NodeCall<Q, R> call, Function<Q, R> handler) {
        NodeCalls calls = get(NodeCalls.class);
        calls.serve(call, handler);
        onStop(() -> calls.stopServing(call));
    }

    /** Runs a task once all features have added their services. */
    public void onStarted(Runnable task) {
        startTasks.add(task);
    }

    /** Runs a short task every three seconds. All such tasks share one thread. */
    public void onPoll(Runnable task) {
        pollTasks.add(task);
    }

    /** Runs a task at the stop, before those that were registered earlier. */
    public void onStop(Runnable task) {
        stopTasks.push(task);
    }

    /** Starts the features in order. If one fails, everything that has started is stopped. */
    public void start(List<ManagementFeature> features) {
        try {
            for (ManagementFeature feature : features) {
                feature.endpoints()
                        .forEach(type ->
                                userFactories.putIfAbsent(type, user -> user.construct(type)));
                feature.start(this);
            }
            startTasks.forEach(Runnable::run);
        } catch (RuntimeException | LinkageError e) {
            close();
            throw e;
        }
    }

    /** Runs the periodic tasks once. A failure of one does not affect the others. */
    public void poll() {
        pollTasks.forEach(task -> run(task, "A periodic management task failed"));
        plugins.scopes().forEach(NodeServices::poll);
    }

    @Override
    public void close() {
        for (Runnable task = stopTasks.poll(); task != null; task = stopTasks.poll()) {
            run(task, "Failed to stop a management feature");
        }
    }

    private static void run(Runnable task, String failure) {
        try {
            task.run();
        } catch (RuntimeException | LinkageError e) {
            LOG.error(failure, e);
        }
    }

    boolean has(Class<?> type) {
        return services.containsKey(type);
    }

    Object provide(Class<?> type, UserServices user) {
        Function<UserServices, ?> factory = userFactories.get(type);
        if (factory != null) {
            return factory.apply(user);
        }
        return type.isRecord() && !has(type) ? user.construct(type) : get(type);
    }
}
