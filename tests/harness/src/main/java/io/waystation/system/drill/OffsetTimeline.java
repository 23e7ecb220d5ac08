package io.waystation.system.drill;

import io.waystation.system.client.QueueRef;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * A group's committed offsets as they were read while servers were killed. They may go back by what
 * was committed within the client's commit interval, and never further: a kill can take that, and
 * without one a client's timer and its pulls, which commit too, can overtake each other.
 * Thread-safe.
 */
public final class OffsetTimeline {
    private final List<Sample> samples = new ArrayList<>();
    private final List<Kill> kills = new ArrayList<>();

    /** An offset that the server gave at some moment between these. */
    private record Sample(QueueRef queue, long fromNs, long toNs, long offset) {}

    /** The server died at some moment between these. */
    private record Kill(long fromNs, long toNs) {}

    /**
     * The server gave this offset between these times: only what is certainly older than the
     * interval counts as such, however long an answer takes.
     */
    public synchronized void sample(QueueRef queue, long fromNs, long toNs, long offset) {
        samples.add(new Sample(queue, fromNs, toNs, offset));
    }

    /** The server was killed between these times; to be called in their order. */
    public synchronized void killed(long fromNs, long toNs) {
        kills.add(new Kill(fromNs, toNs));
    }

    public synchronized int size() {
        return samples.size();
    }

    /** Offsets that went back too far, a sentence each. */
    public synchronized List<String> check(Duration commitInterval) {
        Map<QueueRef, List<Sample>> queues =
                samples.stream()
                        .sorted(Comparator.comparingLong(Sample::fromNs))
                        .collect(
                                Collectors.groupingBy(
                                        Sample::queue, TreeMap::new, Collectors.toList()));
        List<String> violations = new ArrayList<>();
        queues.values().forEach(queue -> checkQueue(queue, commitInterval.toNanos(), violations));
        return violations;
    }

    private void checkQueue(List<Sample> queue, long intervalNs, List<String> violations) {
        Deque<Kill> toCome = new ArrayDeque<>(kills);
        Deque<Sample> recent = new ArrayDeque<>();
        long safe = -1;
        for (Sample now : queue) {
            while (!toCome.isEmpty() && toCome.getFirst().toNs() <= now.fromNs()) {
                safe =
                        Math.max(
                                safe,
                                takeOlder(recent, toCome.removeFirst().fromNs() - intervalNs));
                recent.clear();
            }
            safe = Math.max(safe, takeOlder(recent, now.fromNs() - intervalNs));
            if (now.offset() < safe) {
                violations.add("offset went back from " + safe + ": " + now);
                return;
            }
            recent.addLast(now);
        }
    }

    /** Removes what nothing can take back any more and returns the highest offset of it. */
    private static long takeOlder(Deque<Sample> recent, long beforeNs) {
        long highest = -1;
        while (!recent.isEmpty() && recent.getFirst().toNs() < beforeNs) {
            highest = Math.max(highest, recent.removeFirst().offset());
        }
        return highest;
    }
}
