package io.waystation.management.monitoring.metrics;

import io.waystation.internal.status.ReplicaStatistics;
import io.waystation.management.core.connect.GroupReader;
import io.waystation.management.core.connect.Replica;
import io.waystation.management.core.connect.ReplicaFacts;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * Derives the current value of each metric time series from the status that replicas report. Not
 * thread-safe.
 */
public final class Measurements {

    private static final double PERCENT = 100;

    private static final List<Measure> TRAFFIC =
            List.of(Measure.MESSAGES_IN, Measure.MESSAGES_OUT, Measure.LATENCY);

    private final Map<String, LogEnd> ends = new HashMap<>();

    /** The node of each group's master at the previous sample, if it had one. */
    private final Map<String, String> masters = new HashMap<>();

    /** The groups whose master was found to have failed at the previous sample. */
    private final Set<String> failedOver = new HashSet<>();

    /** The bytes written to a group's log, without its gaps, at a point in time. */
    private record LogEnd(long atMs, long position) {}

    /**
     * Computes one sample, which holds the current value of each metric time series.
     *
     * @param atMs the time at which the replicas were queried
     * @param reports the replicas' reports, by broker group
     */
    public Map<Series, Double> sample(long atMs, Map<String, List<ReplicaFacts>> reports) {
        Map<Series, Double> values = new HashMap<>();
        reports.forEach((group, replicas) -> addGroup(values, group, replicas));
        reports.forEach((group, replicas) -> omitUnknownTraffic(values, group, replicas));
        reports.forEach((group, replicas) -> addGrowth(values, group, replicas, atMs));
        return values;
    }

    private static void addGroup(
            Map<Series, Double> values, String group, List<ReplicaFacts> replicas) {
        ReplicaFacts master = GroupReader.newest(replicas);
        for (ReplicaFacts replica : replicas) {
            if (replica.state() == Replica.State.SILENT) {
                continue;
            }
            String node = replica.node();
            ReplicaStatistics statistics = replica.statistics();
            values.merge(
                    new Series(Measure.MESSAGES_IN, group), statistics.inPerSecond(), Double::sum);
            values.merge(
                    new Series(Measure.MESSAGES_OUT, group),
                    statistics.outPerSecond(),
                    Double::sum);
            values.put(new Series(Measure.DISK, node), statistics.diskRatio() * PERCENT);
            values.put(new Series(Measure.HEAP, node), statistics.heapRatio() * PERCENT);
            if (replica.state() == Replica.State.MASTER) {
                values.put(new Series(Measure.LATENCY, group), statistics.latencyMs());
            } else if (master.state() == Replica.State.MASTER) {
                values.put(
                        new Series(Measure.LAG, group + "@" + node),
                        (double) Math.max(0, master.logged() - replica.logged()));
            }
        }
    }

    /**
     * Omits a group's traffic if the master of the previous sample no longer responds. That master
     * has counted the traffic until it failed, so the other replicas would report a false zero. The
     * next sample is omitted too, because a broker reports its last complete interval, which may
     * still precede its election.
     */
    private void omitUnknownTraffic(
            Map<Series, Double> values, String group, List<ReplicaFacts> replicas) {
        String previous = masters.remove(group);
        List<String> responding =
                replicas.stream()
                        .filter(replica -> replica.state() != Replica.State.SILENT)
                        .map(ReplicaFacts::node)
                        .toList();
        boolean followsFailure = failedOver.remove(group);
        boolean hasFailed = previous != null && !responding.contains(previous);
        if (hasFailed) {
            failedOver.add(group);
        }
        if (hasFailed || followsFailure) {
            TRAFFIC.forEach(measure -> values.remove(new Series(measure, group)));
        }
        ReplicaFacts master = GroupReader.newest(replicas);
        if (master.state() == Replica.State.MASTER) {
            masters.put(group, master.node());
        }
    }

    /**
     * Adds the growth rate of a broker group's log to the sample. The rate is omitted while the
     * group has no master, or if a new master's log is shorter than at the previous sample.
     */
    private void addGrowth(
            Map<Series, Double> values, String group, List<ReplicaFacts> replicas, long atMs) {
        ReplicaFacts master = GroupReader.newest(replicas);
        if (master.state() != Replica.State.MASTER) {
            return;
        }
        LogEnd now = new LogEnd(atMs, master.logged());
        LogEnd before = ends.put(group, now);
        if (before != null && before.atMs < atMs && before.position <= now.position) {
            double seconds = (atMs - before.atMs) / (double) TimeUnit.SECONDS.toMillis(1);
            values.put(
                    new Series(Measure.BYTES_IN, group),
                    (now.position - before.position) / seconds);
        }
    }
}
