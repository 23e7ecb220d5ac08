package io.waystation.management.monitoring.metrics;

import io.waystation.management.ActionContext;
import io.waystation.management.Resource;
import io.waystation.management.core.connect.ClusterStatus;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Gives one operator access to the cluster metrics that this node's console has recorded.
 * Thread-safe.
 */
public final class History {

    private static final int STEPS_MIN = 6;
    private static final int STEPS_MAX = 360;

    private final ActionContext context;
    private final HistoryStore store;

    public History(ActionContext context, HistoryStore store) {
        this.context = context;
        this.store = store;
    }

    /** Returns the sampled lag and rate of all consumer groups, ranked by lag. */
    public LoadTable groupLoads() {
        return permitted(store.traffic().groups(), Resource::group);
    }

    /**
     * Returns the sampled figures of the consumer groups that have unfinished messages or dead
     * letters, by name; empty before the first sample.
     */
    public Optional<Map<String, ConsumerHealth>> consumers() {
        Optional<List<ConsumerHealth>> sample = store.traffic().consumers();
        Map<String, ConsumerHealth> visible =
                context
                        .list(
                                ClusterStatus.SEE_CLUSTER,
                                each -> Resource.group(each.group()),
                                () -> sample.orElse(List.of()))
                        .stream()
                        .collect(Collectors.toMap(ConsumerHealth::group, each -> each));
        return sample.map(_ -> visible);
    }

    /** Returns the sampled figures of all JMS destinations. */
    public JmsSample jms() {
        return context.read(ClusterStatus.SEE_CLUSTER, store.traffic().jms()::latest);
    }

    /** Returns the sampled size and rate of all user topics, ranked by rate. */
    public LoadTable topicLoads() {
        return permitted(store.traffic().topics(), Resource::topic);
    }

    private LoadTable permitted(LoadTable all, Function<String, Resource> resource) {
        Predicate<Resource> isPermitted = context.permitted(ClusterStatus.SEE_CLUSTER);
        return context.filtered()
                .read(
                        ClusterStatus.SEE_CLUSTER,
                        () -> all.only(name -> isPermitted.test(resource.apply(name))));
    }

    /**
     * Returns the end time of the newest interval in the timeline that {@link #read} returns, in
     * epoch milliseconds. The timeline is unchanged until this value advances.
     */
    public long endMs(Period period) {
        return context.filtered().read(ClusterStatus.SEE_CLUSTER, () -> newestEndMs(period));
    }

    private long newestEndMs(Period period) {
        Resolution resolution = period.resolution();
        long measuredMs = store.newestMs(resolution) + resolution.stepMs();
        return measuredMs - measuredMs % period.stepMs();
    }

    /** Returns all recorded metric time series for the last hour, day or month. */
    public Timeline read(Period period) {
        return context.filtered()
                .read(
                        ClusterStatus.SEE_CLUSTER,
                        () ->
                                store.read(
                                        period.resolution(),
                                        newestEndMs(period) - period.steps() * period.stepMs(),
                                        period.stepMs(),
                                        period.steps()))
                .restrictedTo(context.permitted(ClusterStatus.SEE_CLUSTER));
    }

    /**
     * Returns all time series between two times in epoch milliseconds, at the finest resolution
     * that is still kept. The range grows to whole intervals, and to at least six of them.
     */
    public Timeline read(long fromMs, long toMs) {
        long endMs = newestEndMs(Period.HOUR);
        long startMs = Math.clamp(fromMs, endMs - Resolution.COARSE.retentionMs(), endMs);
        Resolution resolution =
                endMs - startMs <= Resolution.FINE.retentionMs()
                        ? Resolution.FINE
                        : Resolution.COARSE;
        long lengthMs = Math.clamp(toMs, startMs + 1, endMs + 1) - startMs;
        long stepMs = Math.ceilDiv(lengthMs, STEPS_MAX * resolution.stepMs()) * resolution.stepMs();
        int steps = (int) Math.max(STEPS_MIN, Math.ceilDiv(lengthMs, stepMs) + 1);
        return context.filtered()
                .read(
                        ClusterStatus.SEE_CLUSTER,
                        () -> store.read(resolution, startMs - startMs % stepMs, stepMs, steps))
                .restrictedTo(context.permitted(ClusterStatus.SEE_CLUSTER));
    }
}
