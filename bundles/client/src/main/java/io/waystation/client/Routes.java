package io.waystation.client;

import io.waystation.wire.body.BrokerData;
import io.waystation.wire.message.Names;

import org.jspecify.annotations.Nullable;

import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Caches the routes of the topics in use. A route is fetched on first use, and refreshed
 * periodically, after a failure and when a name server reports a change. If a refresh fails, the
 * cached route is kept. Thread-safe; no method blocks.
 */
@SuppressWarnings("FutureReturnValueIgnored")
final class Routes {

    /** The number of queues of an auto-created topic, unless the broker allows fewer. */
    private static final int NEW_TOPIC_QUEUES = 4;

    private final NameServers nameServers;
    private final Connections brokers;
    private final Map<String, TopicRoute> cache = new ConcurrentHashMap<>();
    private final Map<String, CompletableFuture<TopicRoute>> inFlight = new ConcurrentHashMap<>();

    Routes(NameServers nameServers, Connections brokers) {
        this.nameServers = nameServers;
        this.brokers = brokers;
    }

    @Nullable TopicRoute cached(String topic) {
        return cache.get(topic);
    }

    /**
     * Returns the cached route. Fetches the route instead if none is cached, or if the cached one
     * is {@linkplain TopicRoute#provisional() provisional} because the topic did not exist yet.
     */
    CompletableFuture<TopicRoute> get(String topic) {
        TopicRoute route = cache.get(topic);
        return route == null || route.provisional()
                ? refresh(topic)
                : CompletableFuture.completedFuture(route);
    }

    /**
     * Returns the route for a send. If the topic does not exist but can be auto-created, returns a
     * provisional route to the brokers that would create it.
     */
    CompletableFuture<TopicRoute> forSending(String topic) {
        TopicRoute route = cache.get(topic);
        if (route != null) {
            return CompletableFuture.completedFuture(route);
        }
        return refresh(topic)
                .handle((found, thrown) -> {
                    if (thrown == null) {
                        return CompletableFuture.completedFuture(found);
                    }
                    WaystationException failure = Failures.of(thrown);
                    if (failure.failure() != Failure.NOT_FOUND) {
                        throw failure;
                    }
                    return provisional(topic, failure);
                })
                .thenCompose(inner -> inner);
    }

    private CompletableFuture<TopicRoute> provisional(String topic, WaystationException unknown) {
        return nameServers
                .route(Names.AUTO_CREATE_TOPIC)
                .handle((template, thrown) -> {
                    if (thrown != null) {
                        WaystationException failure = Failures.of(thrown);
                        throw failure.failure() == Failure.NOT_FOUND ? unknown : failure;
                    }
                    TopicRoute route = TopicRoute.provisional(topic, template, NEW_TOPIC_QUEUES);
                    TopicRoute other = cache.putIfAbsent(topic, route);
                    return other == null ? route : other;
                });
    }

    /** Fetches a route from a name server. Concurrent calls for a topic share one request. */
    CompletableFuture<TopicRoute> refresh(String topic) {
        CompletableFuture<TopicRoute> result = new CompletableFuture<>();
        CompletableFuture<TopicRoute> other = inFlight.putIfAbsent(topic, result);
        if (other != null) {
            return other;
        }
        nameServers
                .route(topic)
                .thenApply(data -> TopicRoute.of(topic, data))
                .whenComplete((route, thrown) -> {
                    inFlight.remove(topic, result);
                    if (thrown == null) {
                        TopicRoute before = cache.put(topic, route);
                        result.complete(route);
                        disconnectRemoved(before, route);
                    } else {
                        result.completeExceptionally(Failures.of(thrown));
                    }
                });
        return result;
    }

    /**
     * Refreshes a topic's route after a request has shown that the route may be stale. The refresh
     * uses a different name server, because the previous one may be partitioned from the others. If
     * the refresh fails, the cached route is kept.
     */
    void refreshAfterFailure(String topic) {
        // One step for each request. An even number of failures would otherwise lead back to the
        // same one of two name servers, time after time.
        if (!inFlight.containsKey(topic)) {
            nameServers.rotate();
        }
        refreshQuietly(topic);
    }

    /**
     * Returns a task that calls {@link #refreshAfterFailure}, unless the route has been fetched in
     * the meantime. That route must get its chance before another name server replaces it.
     */
    Runnable laterRefresh(String topic) {
        TopicRoute failed = cache.get(topic);
        return () -> {
            if (Objects.equals(cache.get(topic), failed)) {
                refreshAfterFailure(topic);
            }
        };
    }

    private void refreshQuietly(String topic) {
        refresh(topic)
                .exceptionally(failure -> {
                    refreshProvisional(topic);
                    return null;
                });
    }

    /**
     * Refreshes the provisional route of a topic that does not exist yet, so that it lists the
     * brokers that can currently auto-create the topic.
     */
    private void refreshProvisional(String topic) {
        TopicRoute before = cache.get(topic);
        if (before != null && before.provisional()) {
            nameServers
                    .route(Names.AUTO_CREATE_TOPIC)
                    .thenAccept(template -> {
                        TopicRoute route =
                                TopicRoute.provisional(topic, template, NEW_TOPIC_QUEUES);
                        if (cache.replace(topic, before, route)) {
                            disconnectRemoved(before, route);
                        }
                    });
        }
    }

    /**
     * Refreshes a topic's route after a name server has reported a change. A route request that is
     * already in flight may return the old route, so in that case a new request is sent after it
     * completes.
     */
    CompletableFuture<TopicRoute> changed(String topic) {
        CompletableFuture<TopicRoute> pending = inFlight.get(topic);
        return pending == null
                ? refresh(topic)
                : pending.handle((route, thrown) -> refresh(topic)).thenCompose(next -> next);
    }

    /** Refreshes all cached routes. */
    void refreshAll() {
        cache.keySet().forEach(this::refreshQuietly);
    }

    /** Refreshes the routes that contain a broker whose connection was lost. */
    void refreshRoutesTo(String address) {
        nameServers.rotate();
        cache.forEach((topic, route) -> {
            if (route.addresses().contains(address)) {
                refreshQuietly(topic);
            }
        });
    }

    /**
     * Disconnects each broker of the previous route that is no longer in any cached route, so that
     * pending requests fail at once instead of timing out. If its whole group has left the route,
     * the topic may only have moved, and the broker keeps its connection while it responds.
     */
    private void disconnectRemoved(@Nullable TopicRoute before, TopicRoute after) {
        if (before == null) {
            return;
        }
        Set<String> used = brokerAddresses(true);
        for (BrokerData group : before.brokers()) {
            for (String address : group.addresses().values()) {
                if (used.contains(address)) {
                    continue;
                }
                if (after.hasBroker(group.brokerName())) {
                    brokers.disconnect(address);
                } else {
                    brokers.disconnectIfSilent(address);
                }
            }
        }
    }

    /** Switches addresses without a name server, which may be behind the same load balancer. */
    void readdress(PublishedAddresses published) {
        cache.replaceAll((topic, route) -> route.readdressed(published));
    }

    /** Removes the route of a deleted topic from the cache. */
    void forget(String topic) {
        cache.remove(topic);
    }

    /**
     * Returns the master addresses of all cached routes, and the slave addresses if {@code
     * withSlaves} is set.
     */
    Set<String> brokerAddresses(boolean withSlaves) {
        Set<String> addresses = new LinkedHashSet<>();
        for (TopicRoute route : cache.values()) {
            Collection<String> routeAddresses =
                    withSlaves ? route.addresses() : route.masters().values();
            addresses.addAll(routeAddresses);
        }
        return addresses;
    }
}
