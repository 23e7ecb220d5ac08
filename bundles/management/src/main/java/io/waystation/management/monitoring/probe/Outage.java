package io.waystation.management.monitoring.probe;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/**
 * A period in which a broker group failed its probes. Immutable.
 *
 * @param startMs when the first failed probe began, in epoch milliseconds
 * @param durationMs its length so far, accurate to a few seconds
 * @param address the {@code host:port} that failed; empty if the route had no master
 * @param detail the error in English; may be empty
 * @param observers the nodes that recorded it. A single one may have been cut off itself
 */
public record Outage(
        String group,
        long startMs,
        long durationMs,
        boolean ongoing,
        ProbeResult cause,
        String address,
        String detail,
        List<String> observers) {

    private static final long END_DIFFERENCE_MS_MAX = 10_000;

    long endMs() {
        return startMs + durationMs;
    }

    Outage until(long timeMs, boolean isOngoing) {
        return new Outage(
                group,
                startMs,
                Math.max(durationMs, timeMs - startMs),
                isOngoing,
                cause,
                address,
                detail,
                observers);
    }

    /**
     * Joins the records that different nodes have of the same outage, and returns the newest first.
     * Such records end together; a node that has started meanwhile lacks the beginning.
     */
    static List<Outage> merge(Collection<Outage> records) {
        List<Outage> sorted = new ArrayList<>(records);
        sorted.sort(Comparator.comparing(Outage::group).thenComparingLong(Outage::endMs));
        List<Outage> merged = new ArrayList<>();
        for (Outage next : sorted) {
            boolean isSame = !merged.isEmpty() && merged.getLast().isSameAs(next);
            merged.add(isSame ? merged.removeLast().join(next) : next);
        }
        merged.sort(Comparator.comparingLong(Outage::startMs).reversed());
        return merged;
    }

    private boolean isSameAs(Outage later) {
        return group.equals(later.group)
                && later.startMs < endMs()
                && later.endMs() - endMs() <= END_DIFFERENCE_MS_MAX;
    }

    private Outage join(Outage later) {
        List<String> both =
                Stream.concat(observers.stream(), later.observers.stream())
                        .distinct()
                        .sorted()
                        .toList();
        Outage first = startMs <= later.startMs ? this : later;
        return new Outage(
                group,
                first.startMs,
                later.endMs() - first.startMs,
                later.ongoing,
                first.cause,
                first.address,
                first.detail,
                both);
    }
}
