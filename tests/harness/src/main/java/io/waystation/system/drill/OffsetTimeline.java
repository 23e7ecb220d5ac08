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
 * Records samples of a consumer group's committed offsets and the times at which the server was
 * killed. Checks that no committed offset moves too far backwards. Thread-safe.
 *
 * <p>An offset may move backwards by the number of messages consumed in the last commit interval,
 * but no further. This is allowed because killing the server can lose the latest commits. Even
 * without that, the client's periodic commits and the commits in its pull requests can arrive out
 * of order.
 */
public final class OffsetTimeline {
    private final List<Sample> samples = new ArrayList<>();
    private final List<Kill> kills = new ArrayList<>();

    /** An offset that the server reported at some time between {@code fromNs} and {@code toNs}. */
    private record Sample(QueueRef queue, long fromNs, long toNs, long offset) {}

    /** Records that the server was killed at some time between {@code fromNs} and {@code toNs}. */
    private record Kill(long fromNs, long toNs) {}

    /**
     * Records a sample of a committed offset.
     *
     * @param fromNs the time at which the offset query was sent
     * @param toNs the time at which the response arrived. The sample's age is measured from this
     *     time, so that a slow response cannot cause a false violation.
     */
    public synchronized void sample(QueueRef queue, long fromNs, long toNs, long offset) {
        samples.add(new Sample(queue, fromNs, toNs, offset));
    }

    /**
     * Records a kill that happened between the two times. Kills must be recorded in chronological
     * order.
     */
    public synchronized void killed(long fromNs, long toNs) {
        kills.add(new Kill(fromNs, toNs));
    }

    public synchronized int size() {
        return samples.size();
    }

    /**
     * Returns a violation for each queue whose committed offset moved too far backwards. The limit
     * is the number of messages consumed in the last commit interval.
     */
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
        Deque<Kill> pendingKills = new ArrayDeque<>(kills);
        Deque<Sample> recent = new ArrayDeque<>();
        long safe = -1;
        for (Sample now : queue) {
            while (!pendingKills.isEmpty() && pendingKills.getFirst().toNs() <= now.fromNs()) {
                safe =
                        Math.max(
                                safe,
                                takeOlder(
                                        recent, pendingKills.removeFirst().fromNs() - intervalNs));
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

    /**
     * Removes the samples whose response arrived before {@code beforeNs}, and returns their highest
     * offset, or -1 if there are none. The committed offset must never fall below that value again.
     */
    private static long takeOlder(Deque<Sample> recent, long beforeNs) {
        long highest = -1;
        while (!recent.isEmpty() && recent.getFirst().toNs() < beforeNs) {
            highest = Math.max(highest, recent.removeFirst().offset());
        }
        return highest;
    }
}
