package io.waystation.management.monitoring.prometheus;

import io.waystation.internal.site.DisasterRecovery;
import io.waystation.internal.status.ReplicaStatistics;
import io.waystation.management.core.connect.BrokerGroup;
import io.waystation.management.core.connect.Replica;
import io.waystation.management.core.connect.ReplicaFacts;
import io.waystation.management.monitoring.alert.Alarm;
import io.waystation.management.monitoring.metrics.ConsumerHealth;
import io.waystation.management.monitoring.metrics.JmsSample;
import io.waystation.management.monitoring.metrics.Series;
import io.waystation.management.monitoring.probe.NodeProbes;
import io.waystation.management.monitoring.probe.Observation;
import io.waystation.management.monitoring.probe.ProbeResult;
import io.waystation.management.monitoring.storage.StorageReader;
import io.waystation.management.monitoring.storage.StorageReport;

import org.jspecify.annotations.Nullable;

import java.time.InstantSource;
import java.util.Collection;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.IntSupplier;
import java.util.function.Supplier;

/**
 * Provides this node's metrics and readiness. Both are computed from the latest periodic sample of
 * the cluster, so a request puts no load on the brokers and never waits for a failed one. Callers
 * must check permissions. Thread-safe.
 */
public final class Monitoring {
    private static final long SAMPLE_AGE_MS_MAX = 60_000;

    /**
     * One sample of the cluster's state.
     *
     * @param replicas the responses of each group's replicas
     * @param backlogs the unconsumed messages, by consumer group
     * @param unmeasuredGroups the number of consumer groups whose backlog was not requested
     */
    public record Sample(
            long timeMs,
            List<BrokerGroup> groups,
            Map<String, List<ReplicaFacts>> replicas,
            Map<Series, Double> backlogs,
            int unmeasuredGroups,
            List<Alarm> alarms) {}

    private final String node;
    private final BooleanSupplier areRolesRunning;
    private final Supplier<Collection<PluginReport>> plugins;
    private final InstantSource clock;
    private volatile Supplier<List<DisasterRecovery.LinkState>> links = List::of;
    private volatile Supplier<Map<String, Long>> backups = Map::of;
    private volatile Supplier<JmsSample> jms = () -> JmsSample.UNUSED;
    private volatile @Nullable NodeProbes probes;
    private volatile BooleanSupplier isStopping = () -> false;
    private volatile Supplier<Optional<String>> lockout = Optional::empty;
    private volatile IntSupplier clusterNodes = () -> 1;
    private volatile StorageReport storage = StorageReport.EMPTY;
    private volatile List<ConsumerHealth> consumers = List.of();
    private volatile Sample latest = new Sample(0, List.of(), Map.of(), Map.of(), 0, List.of());

    /**
     * The registry is created by the first scrape, so that an unmonitored node does not load
     * Micrometer.
     */
    private @Nullable MetricsRegistry registry;

    public Monitoring(
            String node,
            BooleanSupplier areRolesRunning,
            Supplier<Collection<PluginReport>> plugins,
            InstantSource clock) {
        this.node = node;
        this.areRolesRunning = areRolesRunning;
        this.plugins = plugins;
        this.clock = clock;
    }

    /**
     * Sets the supplier of the disaster-recovery link states that are exported as metrics. The
     * supplier must not block.
     */
    public void watchLinks(Supplier<List<DisasterRecovery.LinkState>> source) {
        links = source;
    }

    /** Returns the link states of the latest poll; empty unless the site is paired. */
    public List<DisasterRecovery.LinkState> links() {
        return links.get();
    }

    /** Sets the supplier of each group's newest backup time, in epoch ms. It must not block. */
    public void watchBackups(Supplier<Map<String, Long>> source) {
        backups = source;
    }

    /** Sets the supplier of the latest JMS figures. It must not block. */
    public void watchJms(Supplier<JmsSample> source) {
        jms = source;
    }

    /** Sets the source of the availability metrics. */
    public void watchProbes(NodeProbes source) {
        probes = source;
    }

    /** Sets the sources of whether this node is stopping, and of the cluster's number of nodes. */
    public void watchNode(BooleanSupplier isStopping, IntSupplier clusterNodes) {
        this.isStopping = isStopping;
        this.clusterNodes = clusterNodes;
    }

    /** Sets the source of why this node refuses all clients, if it does. It must not block. */
    public void watchLockout(Supplier<Optional<String>> source) {
        lockout = source;
    }

    public void update(Sample sample) {
        latest = sample;
    }

    public void updateConsumers(List<ConsumerHealth> groups) {
        consumers = groups;
    }

    /** Measures the storage of this node's replicas in the latest sample. Blocks. */
    public void updateStorage(StorageReader reader) {
        storage = reader.ofNode(latest.groups(), node);
    }

    /** Returns why the node is not ready, without naming nodes or groups; empty if it is ready. */
    public Optional<String> notReadyReason() {
        Sample sample = latest;
        if (isStopping.getAsBoolean()) {
            return Optional.of("The node is stopping");
        }
        if (!areRolesRunning.getAsBoolean()) {
            return Optional.of("A role of this node is not running");
        }
        Optional<String> refusal = lockout.get();
        if (refusal.isPresent()) {
            return refusal;
        }
        if (clock.millis() - sample.timeMs() > SAMPLE_AGE_MS_MAX || sample.groups().isEmpty()) {
            return Optional.of("No broker group is known to be reachable");
        }
        if (sample.alarms().stream()
                .anyMatch(alarm -> alarm.is("DISK_STALLED") && alarm.of().equals(node))) {
            return Optional.of("The disk of this node has stalled");
        }
        if (sample.alarms().stream()
                .anyMatch(alarm -> alarm.is("THREAD_STALLED") && alarm.of().equals(node))) {
            return Optional.of("A master or voter of this node has stalled");
        }
        for (BrokerGroup group : sample.groups()) {
            // Without a controller, a group whose replica is unreachable has no known members. If
            // it is the only group, assume that this node hosts it.
            boolean mayBeOwn =
                    group.members().contains(node)
                            || (group.members().isEmpty() && sample.groups().size() == 1);
            if (mayBeOwn && !hasMaster(group)) {
                return Optional.of("A broker group of this node has no master");
            }
            if (ownReplica(group).filter(replica -> !isInSync(replica)).isPresent()) {
                return Optional.of("A replica of this node is not in sync");
            }
        }
        return Optional.empty();
    }

    /** Returns all metrics in the Prometheus text format 0.0.4. */
    public synchronized String scrape() {
        if (registry == null) {
            registry = new MetricsRegistry(this::values);
        }
        return registry.scrape();
    }

    private MetricValues values() {
        Sample sample = latest;
        MetricValues values = new MetricValues();
        plugins.get()
                .forEach(report ->
                        report.metrics().forEach(metric -> values.set(report.plugin(), metric)));
        values.set(Metric.READY, notReadyReason().isEmpty() ? 1 : 0);
        values.set(Metric.CLUSTER_NODES, clusterNodes.getAsInt());
        values.set(Metric.SAMPLE_TIMESTAMP_SECONDS, sample.timeMs() / 1e3);
        values.set(Metric.CONSUMER_GROUPS_UNMEASURED, sample.unmeasuredGroups());
        AlarmMetrics.add(values, sample.alarms());
        sample.backlogs()
                .forEach((series, lag) ->
                        values.set(Metric.CONSUMER_LAG_MESSAGES, series.of(), lag));
        sample.groups().forEach(group -> addGroup(values, group));
        sample.replicas()
                .forEach((group, replicas) ->
                        replicas.stream()
                                .filter(facts -> facts.node().equals(node))
                                .forEach(facts -> addTraffic(values, group, facts)));
        Optional.ofNullable(probes).ifPresent(source -> addProbes(values, source));
        ConsumerMetrics.add(values, consumers);
        JmsMetrics.add(values, jms.get());
        StorageMetrics.add(values, storage);
        links.get().forEach(link -> addLink(values, link));
        backups.get()
                .forEach((group, timeMs) ->
                        values.set(Metric.BACKUP_TIMESTAMP_SECONDS, group, timeMs / 1e3));
        return values;
    }

    private static void addProbes(MetricValues values, NodeProbes probes) {
        for (Observation verdict : probes.verdicts()) {
            String group = verdict.group();
            if (verdict.result() == ProbeResult.AVAILABLE || verdict.result().isOutage()) {
                values.set(Metric.GROUP_AVAILABLE, group, verdict.result().isOutage() ? 0 : 1);
            }
            LongSummaryStatistics outagesMs = probes.outageDurationsMs(group);
            values.set(Metric.GROUP_OUTAGES_TOTAL, group, (double) outagesMs.getCount());
            values.set(Metric.GROUP_OUTAGE_SECONDS_TOTAL, group, outagesMs.getSum() / 1e3);
        }
    }

    private static void addLink(MetricValues values, DisasterRecovery.LinkState link) {
        String group = link.group().value();
        values.set(Metric.DR_MIRRORING, group, link.state().equals("mirroring") ? 1 : 0);
        values.set(Metric.DR_EPOCH, group, link.epoch());
        DisasterRecovery.Protection protection = link.protection();
        values.set(Metric.DR_SYNC_CONFIGURED, group, protection.mode().equals("sync") ? 1 : 0);
        values.set(
                Metric.DR_SYNC_IN_FORCE,
                group,
                List.of("sync", "refusing").contains(protection.modeInForce()) ? 1 : 0);
        values.set(Metric.DR_FAILOVER_LOSSLESS, group, protection.isLossless() ? 1 : 0);
        if (link.lag().bytes() >= 0) {
            values.set(Metric.DR_LAG_MESSAGES, group, (double) link.lag().messages());
            values.set(Metric.DR_LAG_BYTES, group, (double) link.lag().bytes());
        }
        if (link.lag().millis() >= 0) {
            values.set(Metric.DR_LAG_SECONDS, group, link.lag().millis() / 1e3);
        }
    }

    private void addGroup(MetricValues values, BrokerGroup group) {
        String name = group.name();
        values.set(Metric.GROUP_HAS_MASTER, name, hasMaster(group) ? 1 : 0);
        values.set(Metric.GROUP_REPLICAS, name, group.members().size());
        values.set(Metric.GROUP_IN_SYNC_REPLICAS, name, group.inSyncCount());
        ownReplica(group)
                .ifPresent(replica -> {
                    values.set(
                            Metric.REPLICA_MASTER,
                            name,
                            replica.state() == Replica.State.MASTER ? 1 : 0);
                    values.set(Metric.REPLICA_IN_SYNC, name, isInSync(replica) ? 1 : 0);
                    if (replica.lagBytes() >= 0) {
                        values.set(Metric.REPLICATION_LAG_BYTES, name, (double) replica.lagBytes());
                    }
                });
    }

    private static void addTraffic(MetricValues values, String group, ReplicaFacts facts) {
        ReplicaStatistics statistics = facts.statistics();
        values.set(Metric.MESSAGES_IN_TOTAL, group, statistics.inTotal());
        values.set(Metric.MESSAGES_OUT_TOTAL, group, statistics.outTotal());
        values.set(Metric.REPEATS_TOTAL, group, (double) statistics.repeats());
        values.set(Metric.SEND_QUEUE_BYTES, group, statistics.sendQueueBytes());
        values.set(Metric.DISK_USED_RATIO, group, statistics.diskRatio());
        QuotaMetrics.add(values, group, statistics.rateLimits());
        // Skip term 0, which a replica reports until it has received the current term. Exporting it
        // would look like a counter reset.
        if (facts.term().number() > 0) {
            values.set(Metric.ELECTIONS_TOTAL, group, (double) facts.term().number());
        }
        if (!statistics.latencies().buckets().isEmpty()) {
            values.setHistogram(Metric.SEND_LATENCY_SECONDS, group, statistics.latencies());
        }
    }

    private Optional<Replica> ownReplica(BrokerGroup group) {
        return group.replicas().stream().filter(replica -> replica.node().equals(node)).findFirst();
    }

    private static boolean hasMaster(BrokerGroup group) {
        return group.replicas().stream()
                .anyMatch(replica -> replica.state() == Replica.State.MASTER);
    }

    private static boolean isInSync(Replica replica) {
        return replica.state() == Replica.State.MASTER
                || (replica.state() == Replica.State.SLAVE && replica.inSync());
    }

    public synchronized void close() {
        if (registry != null) {
            registry.close();
        }
    }
}
