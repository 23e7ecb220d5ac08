package io.waystation.gateway.memory;

import io.waystation.internal.alarm.SharedLimit;
import io.waystation.spi.alarm.ReplicaAlarm;
import io.waystation.spi.management.PluginMetric;
import io.waystation.wire.net.MemoryBudget;

import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;

/**
 * The memory of a node's connections to the queues. It is apart from the brokers' budget, because
 * these connections may hold theirs for any time, and can return it only while the brokers have
 * some. Thread-safe.
 */
public final class QueueMemory {
    /** A connection that holds no more than this is served however short memory is. */
    static final long SMALL_BYTES = 32 << 10;

    /** The most that a connection has in flight, in each direction. */
    static final long WINDOW_BYTES = 4 << 20;

    /** How many copies of a message exist while it is converted. */
    static final int COPIES = 3;

    private static final long BLOCKED_BYTES_MAX = 64 << 20;
    private static final long CONSUMER_BYTES_MIN = 4 << 10;

    /** Incomplete frames, and sends that are being stored. */
    final Pool requests;

    /** Sends that wait for room in a destination or for a rate limit, and what follows them. */
    final Pool blocked;

    /** Messages on their way to consumers, and whatever else clients have not read. */
    final Pool responses;

    final AtomicInteger connections = new AtomicInteger();
    final AtomicInteger consumers = new AtomicInteger();

    /** Creates pools whose sizes follow the brokers' budget. */
    public QueueMemory(MemoryBudget budget) {
        requests = new Pool(budget.bytes() / 4);
        blocked = new Pool(budget.bytes() / 6);
        responses = new Pool(budget.bytes() / 4);
    }

    /** Returns the blocked bytes that each connection may have, even if that pool is short. */
    long blockedShareBytes() {
        return Math.clamp(
                blocked.limitBytes / Math.max(1, connections.get()), SMALL_BYTES, WINDOW_BYTES);
    }

    /**
     * Returns the blocked bytes above which a connection is paused now. It falls as the pool fills,
     * because any number of connections may leave their share behind.
     */
    long blockedBytesMax() {
        if (!blocked.isShort()) {
            return BLOCKED_BYTES_MAX;
        } else if (!blocked.isOverdrawn()) {
            return blockedShareBytes();
        }
        return blocked.usedBytes() < 2 * blocked.overdrawnBytes() ? SMALL_BYTES : 0;
    }

    /** Returns a consumer's byte credit. All consumers may use theirs at the same moment. */
    long consumerShareBytes() {
        return Math.clamp(
                responses.limitBytes / 4 / Math.max(1, consumers.get()),
                CONSUMER_BYTES_MIN,
                WINDOW_BYTES / 2);
    }

    /** Returns the usage of each pool. */
    public Stream<PluginMetric> metrics() {
        return Map.of("sends", requests, "waiting", blocked, "deliveries", responses)
                .entrySet()
                .stream()
                .map(pool ->
                        new PluginMetric(
                                "protocol_memory_bytes",
                                "Memory that the clients of queue protocols hold.",
                                Map.of("pool", pool.getKey()),
                                pool.getValue().usedBytes()));
    }

    /** Returns an alarm if clients that do not read may soon hold back others' large messages. */
    public Optional<ReplicaAlarm> alarm() {
        return responses.hasWaiters()
                ? new SharedLimit(
                                "bytes that clients of queue protocols have not read",
                                responses.overdrawnBytes(),
                                "Large messages wait for that memory. Disconnect the consumers"
                                        + " that have stopped reading, or raise the node's heap.")
                        .alarm(responses.usedBytes())
                : Optional.empty();
    }
}
