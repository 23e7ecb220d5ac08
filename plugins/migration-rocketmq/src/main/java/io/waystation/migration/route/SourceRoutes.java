package io.waystation.migration.route;

import io.waystation.migration.remote.Link;
import io.waystation.migration.remote.Reply;
import io.waystation.wire.RemotingCommand;
import io.waystation.wire.RequestCode;
import io.waystation.wire.ResponseCode;
import io.waystation.wire.WireException;
import io.waystation.wire.body.TopicRouteData;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Reads routes from RocketMQ's name servers on demand, and remembers them for when those fail.
 * Thread-safe; does not block.
 */
final class SourceRoutes {
    /** Clients wait three seconds for their name server. */
    private static final long WAIT_MS = 1_500;

    private static final long FRESH_NS = TimeUnit.MILLISECONDS.toNanos(500);
    private static final int CACHED_MAX = 50_000;

    private static final long DOWN_NS = TimeUnit.SECONDS.toNanos(20);
    private static final long GONE_NS = TimeUnit.MINUTES.toNanos(2);

    /** A reply, when it was received, and when a name server last responded for its topic. */
    private record Entry(Reply reply, long receivedNs, long readNs) {}

    private final Link link;
    private final Map<String, Entry> cache = new ConcurrentHashMap<>();

    /** While it is set, lookups do not wait: a client refreshes its topics one after another. */
    private volatile boolean isFailing;

    private volatile long failingSinceNs;

    SourceRoutes(Link link) {
        this.link = link;
    }

    Link link() {
        return link;
    }

    /** Returns a topic's route, or empty if RocketMQ has none. Fails if that is unknown. */
    CompletableFuture<Optional<byte[]>> find(String topic) {
        Entry known = cache.get(topic);
        if (known != null && System.nanoTime() - known.readNs < FRESH_NS) {
            return CompletableFuture.completedFuture(routeIn(known.reply));
        }
        CompletableFuture<Reply> lookup =
                link.askNameServer(() ->
                                RemotingCommand.request(RequestCode.GET_ROUTEINFO_BY_TOPIC)
                                        .add("topic", topic)
                                        .add("acceptStandardJsonOnly", true))
                        .thenApply(reply -> remember(topic, reply));
        if (known != null && isFailing) {
            return CompletableFuture.completedFuture(routeIn(known.reply));
        }
        return lookup.copy()
                .orTimeout(isDown() ? 0 : WAIT_MS, TimeUnit.MILLISECONDS)
                .exceptionally(_ -> {
                    if (!isFailing) {
                        failingSinceNs = System.nanoTime();
                        isFailing = true;
                    }
                    if (known == null) {
                        throw new WireException(
                                ResponseCode.SYSTEM_ERROR,
                                "No route: RocketMQ's name servers do not respond."
                                        + " 'waystation migrate status' shows the cause");
                    }
                    return known.reply;
                })
                .thenApply(SourceRoutes::routeIn);
    }

    /** Like {@link #find}, but an unknown route counts as absent once the failure has lasted. */
    CompletableFuture<Optional<byte[]>> findUnlessDown(String topic) {
        return find(topic)
                .exceptionallyCompose(failure ->
                        isDown()
                                ? CompletableFuture.completedFuture(Optional.empty())
                                : CompletableFuture.failedFuture(failure));
    }

    /**
     * Returns only a route that RocketMQ has recently confirmed, and never fails. Dead brokers slow
     * down every rebalance.
     */
    CompletableFuture<Optional<byte[]>> findIfAlive(String topic) {
        return find(topic)
                .handle((route, failure) -> {
                    Entry known = cache.get(topic);
                    return failure != null
                                    || (known != null
                                            && System.nanoTime() - known.receivedNs > GONE_NS)
                            ? Optional.empty()
                            : route;
                });
    }

    private boolean isDown() {
        return isFailing && System.nanoTime() - failingSinceNs > DOWN_NS;
    }

    private Reply remember(String topic, Reply reply) {
        Entry before = cache.get(topic);
        isFailing = false;
        // A restarted name server knows no topics at first. Its own clients keep their routes too.
        boolean isAbsent = reply.code() == ResponseCode.TOPIC_NOT_EXIST;
        long nowNs = System.nanoTime();
        Entry kept =
                isAbsent && before != null
                        ? new Entry(before.reply, before.receivedNs, nowNs)
                        : new Entry(isAbsent ? reply : reply.checked(), nowNs, nowNs);
        if (before != null || cache.size() < (isAbsent ? CACHED_MAX / 2 : CACHED_MAX)) {
            cache.put(topic, kept);
        }
        return kept.reply;
    }

    private static Optional<byte[]> routeIn(Reply reply) {
        return reply.isSuccess() ? Optional.of(reply.body()) : Optional.empty();
    }

    /** Sends a request to any master of a topic, and returns the body of its response. */
    CompletableFuture<byte[]> relay(String topic, RemotingCommand request) {
        return find(topic)
                .thenCompose(route -> {
                    List<String> masters =
                            route
                                    .map(TopicRouteData::decode)
                                    .orElse(RouteMerge.ABSENT)
                                    .brokers()
                                    .stream()
                                    .flatMap(
                                            broker -> Stream.ofNullable(broker.addresses().get(0L)))
                                    .toList();
                    if (masters.isEmpty()) {
                        throw noRoute(topic);
                    }
                    return link.send(
                            masters.get(ThreadLocalRandom.current().nextInt(masters.size())),
                            request);
                })
                .thenApply(reply -> {
                    if (!reply.isSuccess()) {
                        throw new WireException(reply.code(), reply.remark());
                    }
                    return reply.body();
                });
    }

    static WireException noRoute(String topic) {
        return new WireException(
                ResponseCode.TOPIC_NOT_EXIST,
                "No route: no running broker offers topic '"
                        + topic
                        + "'. During a migration, it may belong to RocketMQ");
    }
}
