package io.waystation.broker.group.metadata;

import io.waystation.broker.group.format.TopicSettings;
import io.waystation.spi.env.NodeClock;

import org.jspecify.annotations.Nullable;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.stream.IntStream;

/**
 * The consumer groups that have asked where to start in a topic that they do not read yet, and the
 * starts that they have chosen. Those become offsets with the group's first commit, so a client
 * that never commits does not become a reader. What is forgotten here can only make a group start
 * earlier. Thread-safe.
 */
public final class Newcomers {
    /** A consumer group that starts has asked in every queue within this time. */
    public static final long CHOOSING_NS = TimeUnit.MINUTES.toNanos(1);

    private static final int NEWCOMERS_MAX = 10_000;
    private static final long UNASKED = -1;
    private static final long CHOOSING = -2;

    private final Map<Key, Newcomer> newcomers = new ConcurrentHashMap<>();
    private final NodeClock clock;

    private record Key(String group, int topic) {
        static Key of(String group, long queue) {
            return new Key(group, (int) (queue >>> Integer.SIZE));
        }
    }

    private record Newcomer(long sinceNs, long position, AtomicLongArray starts) {
        boolean swap(long queue, long expected, long next) {
            return (int) queue < starts.length()
                    && starts.compareAndSet((int) queue, expected, next);
        }

        boolean hasStarts() {
            return IntStream.range(0, starts.length()).anyMatch(id -> starts.get(id) >= 0);
        }
    }

    public Newcomers(NodeClock clock) {
        this.clock = clock;
    }

    /** Notes that a group that is no reader has asked, while the log ended at a position. */
    public void arrived(String group, TopicSettings topic, long position) {
        newcomers.compute(
                new Key(group, topic.number()),
                (_, old) ->
                        old == null && newcomers.size() >= NEWCOMERS_MAX
                                ? null
                                : new Newcomer(
                                        clock.monotonicNs(),
                                        position,
                                        old == null ? unasked(topic) : old.starts));
    }

    /** Returns the position at which a group arrived, or -1 if its time to choose is over. */
    public long arrivalPosition(String group, TopicSettings topic) {
        Newcomer newcomer = newcomers.get(new Key(group, topic.number()));
        return newcomer != null && isChoosing(newcomer) ? newcomer.position : -1;
    }

    /** Notes an answer, which either has left the choice of the start to the client or has not. */
    public void answered(String group, long queue, boolean mayChoose) {
        Newcomer newcomer = find(group, queue);
        if (newcomer != null && (int) queue < newcomer.starts.length()) {
            newcomer.starts.set((int) queue, mayChoose ? CHOOSING : UNASKED);
        }
    }

    /** Notes a pull, and returns whether it shows the start that the client has chosen. */
    public boolean pulled(String group, long queue, long offset) {
        Newcomer newcomer = find(group, queue);
        return newcomer != null
                && offset >= 0
                && isChoosing(newcomer)
                && newcomer.swap(queue, CHOOSING, offset);
    }

    /** Removes and returns the starts that a group has chosen in the topic of a queue, by queue. */
    Map<Long, Long> take(String group, long queue) {
        Newcomer newcomer = find(group, queue);
        if (newcomer == null) {
            return Map.of();
        }
        Map<Long, Long> starts = new HashMap<>();
        for (int id = 0; id < newcomer.starts.length(); id++) {
            long start = newcomer.starts.get(id);
            if (start >= 0 && newcomer.swap(id, start, UNASKED)) {
                starts.put(queue - (int) queue + id, start);
            }
        }
        return starts;
    }

    /** Forgets the groups whose time is over. Their starts stay for as long as there is room. */
    public void expire() {
        boolean isFull = newcomers.size() >= NEWCOMERS_MAX;
        newcomers.values().removeIf(each -> !isChoosing(each) && (isFull || !each.hasStarts()));
    }

    public void clear() {
        newcomers.clear();
    }

    private @Nullable Newcomer find(String group, long queue) {
        return newcomers.isEmpty() ? null : newcomers.get(Key.of(group, queue));
    }

    private boolean isChoosing(Newcomer newcomer) {
        return clock.monotonicNs() - newcomer.sinceNs < CHOOSING_NS;
    }

    private static AtomicLongArray unasked(TopicSettings topic) {
        return new AtomicLongArray(
                IntStream.range(0, topic.readQueues()).mapToLong(_ -> UNASKED).toArray());
    }
}
