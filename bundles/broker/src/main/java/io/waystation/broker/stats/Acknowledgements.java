package io.waystation.broker.stats;

import io.waystation.wire.net.RemotingChannel;

import org.jspecify.annotations.Nullable;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Counts the messages that each consumer group has finished. Thread-safe.
 *
 * <p>A POP consumer acknowledges each message. A pull consumer commits offsets, which also pass the
 * messages that were filtered out, skipped or sent back for a retry. So a commit counts only the
 * messages that were delivered, less those that were sent back.
 */
public final class Acknowledgements {

    /** The maximum number of groups, and of pairs of group and queue, that are counted. */
    private static final int COUNTED_MAX = 100_000;

    /** A group or queue is forgotten after ten minutes without a request. */
    private static final int IDLE_TICKS_MAX = 600 / Traffic.TICK_S;

    private final Map<String, Group> groups = new ConcurrentHashMap<>();
    private final AtomicInteger queueCount = new AtomicInteger();
    private volatile int ticks;

    /** The counts of one consumer group. Guarded by its own monitor. */
    private final class Group {
        final Series finished = new Series();

        /** Concurrent, so that {@link #isTracked} needs no lock. */
        final Map<Long, Queue> queues = new ConcurrentHashMap<>();

        /** The messages that were sent back, and that no acknowledgement has covered yet. */
        long failed;

        int usedTick = ticks;

        /** The tick until which the count is incomplete, because a queue was beyond the limit. */
        int incompleteUntilTick;

        void acknowledge(long messages) {
            long ofFailed = Math.min(failed, messages);
            failed -= ofFailed;
            finished.add(messages - ofFailed);
            usedTick = ticks;
        }
    }

    private static final class Queue {
        final DeliveredRanges delivered = new DeliveredRanges();
        RemotingChannel consumer;
        int usedTick;

        Queue(RemotingChannel consumer) {
            this.consumer = consumer;
        }
    }

    /** Returns whether a group has recently pulled messages of a queue from this broker. */
    public boolean isTracked(String group, long queue) {
        Group counts = groups.get(group);
        return counts != null && counts.queues.containsKey(queue);
    }

    /** Records that a consumer has received some of the messages in a range of offsets. */
    public void delivered(
            RemotingChannel consumer, String group, long queue, long from, long to, long messages) {
        Group counts = group(group);
        if (counts == null) {
            return;
        }
        synchronized (counts) {
            counts.usedTick = ticks;
            Queue pulled = counts.queues.get(queue);
            if (pulled == null) {
                if (queueCount.get() >= COUNTED_MAX) {
                    counts.incompleteUntilTick = ticks + IDLE_TICKS_MAX;
                    return;
                }
                queueCount.incrementAndGet();
                pulled = new Queue(consumer);
                counts.queues.put(queue, pulled);
            }
            pulled.consumer = consumer;
            pulled.usedTick = ticks;
            if (messages > 0) {
                pulled.delivered.add(from, to, messages);
            }
        }
    }

    /** Counts the delivered messages before a committed offset. */
    public void committed(RemotingChannel committer, String group, long queue, long offset) {
        Group counts = groups.get(group);
        if (counts == null) {
            return;
        }
        synchronized (counts) {
            Queue pulled = counts.queues.get(queue);
            if (pulled == null) {
                return;
            }
            pulled.usedTick = ticks;
            long passed = pulled.delivered.removeBefore(offset);
            if (committer.equals(pulled.consumer) || pulled.consumer.isOpen()) {
                counts.acknowledge(passed);
            } else {
                // Either a tool skips what a former consumer had prefetched, or the consumer has
                // reconnected. So this commit does not count, but the next ones do.
                pulled.consumer = committer;
                counts.failed = Math.max(0, counts.failed - passed);
            }
        }
    }

    /** Counts the messages that a POP consumer has acknowledged. */
    public void acknowledged(String group, int messages) {
        Group counts = group(group);
        if (counts != null) {
            synchronized (counts) {
                counts.acknowledge(messages);
            }
        }
    }

    /**
     * Records that the retry or dead letter of a failed message is stored. Its acknowledgement
     * follows.
     */
    public void sentBack(String group) {
        Group counts = group(group);
        if (counts != null) {
            synchronized (counts) {
                counts.failed++;
                counts.usedTick = ticks;
            }
        }
    }

    /** Forgets the deliveries from a queue whose offset is being reset. */
    public void reset(String group, long queue) {
        Group counts = groups.get(group);
        if (counts != null) {
            synchronized (counts) {
                Queue pulled = counts.queues.get(queue);
                if (pulled != null) {
                    pulled.delivered.clear();
                    counts.failed = 0;
                }
            }
        }
    }

    /** Forgets all deliveries, because another master may have counted them meanwhile. */
    public void elected() {
        for (Group counts : groups.values()) {
            synchronized (counts) {
                queueCount.addAndGet(-counts.queues.size());
                counts.queues.clear();
                counts.failed = 0;
            }
        }
    }

    /**
     * Returns a group's rate over the last ten seconds, or -1 if a limit kept it from being
     * counted.
     */
    public double perSecond(String group) {
        Group counts = groups.get(group);
        if (counts == null) {
            return groups.size() < COUNTED_MAX ? 0 : -1;
        }
        synchronized (counts) {
            return ticks < counts.incompleteUntilTick
                    ? -1
                    : (double) counts.finished.lastTick() / Traffic.TICK_S;
        }
    }

    @Nullable Series series(String group) {
        Group counts = groups.get(group);
        return counts == null ? null : counts.finished;
    }

    private @Nullable Group group(String name) {
        Group counts = groups.get(name);
        return counts == null && groups.size() < COUNTED_MAX
                ? groups.computeIfAbsent(name, _ -> new Group())
                : counts;
    }

    /** Samples the counts and forgets idle groups and queues. Only one thread may call it. */
    void tick() {
        int now = ticks + 1;
        ticks = now;
        groups.values()
                .removeIf(counts -> {
                    synchronized (counts) {
                        counts.finished.tick();
                        int before = counts.queues.size();
                        counts.queues
                                .values()
                                .removeIf(queue -> now - queue.usedTick > IDLE_TICKS_MAX);
                        queueCount.addAndGet(counts.queues.size() - before);
                        return now - counts.usedTick > IDLE_TICKS_MAX;
                    }
                });
    }
}
