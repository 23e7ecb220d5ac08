package io.waystation.management.cluster.plugin;

import io.waystation.management.ManagementException;

import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.InvalidSyntaxException;
import org.osgi.framework.ServiceReference;

import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiFunction;

/**
 * Polls the OSGi services of one type that plugins register. Concurrent callers share the call that
 * is already in flight, so a service that hangs blocks only one thread. Thread-safe.
 */
final class PluginServices<S, T> {
    private static final int SERVICES_MAX = 50;

    /**
     * A call to a plugin's service. The {@code plugin} argument is the symbolic name of the
     * plugin's bundle.
     */
    interface Call<S, T> {
        T apply(String plugin, S service) throws Exception;
    }

    private final BundleContext container;
    private final Class<S> type;
    private final long timeoutMs;
    private final Call<S, T> poll;
    private final Map<ServiceReference<S>, PluginInvocation<T>> inFlight =
            new ConcurrentHashMap<>();

    PluginServices(BundleContext container, Class<S> type, long timeoutMs, Call<S, T> poll) {
        this.container = container;
        this.type = type;
        this.timeoutMs = timeoutMs;
        this.poll = poll;
    }

    /**
     * Polls all plugin services in parallel and returns their results, in descending order of OSGi
     * service ranking.
     *
     * @param fallback provides the result for a plugin that fails or times out
     */
    Map<ServiceReference<S>, T> poll(BiFunction<String, ManagementException, T> fallback) {
        Map<ServiceReference<S>, PluginInvocation<T>> polls = new LinkedHashMap<>();
        references().stream()
                .sorted(Comparator.reverseOrder())
                .limit(SERVICES_MAX)
                .forEach(service ->
                        polls.put(
                                service,
                                inFlight.computeIfAbsent(
                                        service,
                                        _ ->
                                                start(
                                                        service,
                                                        timeoutMs,
                                                        poll,
                                                        () -> inFlight.remove(service)))));
        Map<ServiceReference<S>, T> results = new LinkedHashMap<>();
        polls.forEach((service, invocation) -> {
            try {
                results.put(service, invocation.await());
            } catch (ManagementException e) {
                results.put(service, fallback.apply(invocation.plugin(), e));
            }
        });
        return results;
    }

    private Collection<ServiceReference<S>> references() {
        try {
            return container.getServiceReferences(type, null);
        } catch (InvalidSyntaxException e) {
            throw new IllegalStateException(e);
        }
    }

    /**
     * Starts an asynchronous call to a plugin's service. The service object is obtained on the same
     * thread that makes the call, because activating the service also runs the plugin's code.
     */
    <R> PluginInvocation<R> start(
            ServiceReference<S> reference, long limitMs, Call<S, R> call, Runnable onEnd) {
        Bundle bundle = reference.getBundle();
        String plugin = bundle == null ? "" : String.valueOf(bundle.getSymbolicName());
        return new PluginInvocation<>(
                plugin,
                limitMs,
                () -> {
                    try {
                        S service = container.getService(reference);
                        if (service == null) {
                            throw new IllegalStateException(
                                    "The service is unregistered or failed to start");
                        }
                        return call.apply(plugin, service);
                    } finally {
                        onEnd.run();
                        container.ungetService(reference);
                    }
                });
    }
}
