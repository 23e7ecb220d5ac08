package io.waystation.broker.group.metadata;

import io.waystation.broker.group.format.TopicSettings;
import io.waystation.spi.env.NodeClock;

import org.jspecify.annotations.Nullable;

import java.util.HashMap;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.stream.IntStream;

/**
 * The consumer groups that have asked where to start in a topic that they do not read yet, and the
 * starts that they have chosen. Those become offsets with the group's first commit, so a client
 * that never commits does not become a reader. What is forgotten here can only make a group start
 * earlier.
 *
 * <p>It also knows since when a new reader of another broker group has been reading, because such a
 * reader may skip only the messages from before then. Thread-safe.
 */
public final class Newcomers {
    /** A consumer group that starts has asked in every queue within this time. */
    public static final long CHOOSING_NS = TimeUnit.MINUTES.toNanos(1);

    /** The longest time from a reader's first commit to its announcement, with a margin. */
    private static final long ANNOUNCING_MS = TimeUnit.SECONDS.toMillis(10);

    /** An announced reader has offsets by then, even if its broker group has fallen silent. */
    private static final long ANNOUNCED_NS = TimeUnit.MINUTES.toNanos(5);

    private static final int NEWCOMERS_MAX = 10_000;
    private static final long UNASKED = -1;
    private static final long CHOOSING = -2;

    private final Map<Key, Newcomer> newcomers = new ConcurrentHashMap<>();
    private final Map<Key, Announced> announced = new ConcurrentHashMap<>();
    private final NodeClock clock;

    private record Key(String group, int topic) {
        static Key of(String group, long queue) {
            return new Key(group, (int) (queue >>> Integer.SIZE));
        }
    }

    private record Announced(long receivedNs, long readerSinceMs) {}

    private record Newcomer(
            long sinceNs, long position, AtomicLongArray starts, AtomicLongArray latestStarts) {
        boolean swap(long queue, long expected, long next) {
            return starts.compareAndSet((int) queue, expected, next);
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
                                        old == null ? unasked(topic) : old.starts,
                                        old == null ? unasked(topic) : old.latestStarts));
    }

    /** Returns the position at which a group arrived, or -1 if its time to choose is over. */
    public long arrivalPosition(String group, TopicSettings topic) {
        Newcomer newcomer = newcomers.get(new Key(group, topic.number()));
        return newcomer != null && isChoosing(newcomer) ? newcomer.position : -1;
    }

    /** Notes that a group reads a topic in another broker group, unless that is known already. */
    void announced(String group, TopicSettings topic) {
        if (announced.size() < NEWCOMERS_MAX) {
            announced.putIfAbsent(
                    new Key(group, topic.number()),
                    new Announced(clock.monotonicNs(), clock.wallMs() - ANNOUNCING_MS));
        }
    }

    /** Returns the earliest time at which a group may have become a reader elsewhere, if it has. */
    public OptionalLong readerSinceMs(String group, TopicSettings topic) {
        Announced reader = announced.get(new Key(group, topic.number()));
        return reader == null ? OptionalLong.empty() : OptionalLong.of(reader.readerSinceMs);
    }

    /** Forgets that a deleted group was a reader elsewhere. */
    void deleted(String group) {
        announced.keySet().removeIf(key -> key.group.equals(group));
    }

    /**
     * Notes an answer, which either has left the choice of the start to the client or has not.
     *
     * @param latestStart the limit of that choice
     */
    public void answered(String group, long queue, boolean mayChoose, long latestStart) {
        Newcomer newcomer = find(group, queue);
        if (newcomer != null && (int) queue < newcomer.starts.length()) {
            newcomer.latestStarts.set((int) queue, latestStart);
            newcomer.starts.set((int) queue, mayChoose ? CHOOSING : UNASKED);
        }
    }

    /** Lowers the limit of the choice that the last answer has left to the client. */
    public void limit(String group, long queue, long latestStart) {
        Newcomer newcomer = find(group, queue);
        if (newcomer != null && (int) queue < newcomer.starts.length()) {
            newcomer.latestStarts.accumulateAndGet((int) queue, latestStart, Math::min);
        }
    }

    /** Notes a pull. Returns the group's start if the pull shows its choice, and otherwise -1. */
    public long pulled(String group, long queue, long offset) {
        Newcomer newcomer = find(group, queue);
        if (newcomer == null
                || offset < 0
                || !isChoosing(newcomer)
                || (int) queue >= newcomer.starts.length()) {
            return -1;
        }
        long start = Math.min(offset, newcomer.latestStarts.get((int) queue));
        return newcomer.swap(queue, CHOOSING, start) ? start : -1;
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
        announced.values().removeIf(each -> clock.monotonicNs() - each.receivedNs >= ANNOUNCED_NS);
    }

    public void clear() {
        newcomers.clear();
        announced.clear();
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
