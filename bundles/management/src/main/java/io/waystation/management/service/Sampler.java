package io.waystation.management.service;

import static java.util.function.Predicate.not;

import io.waystation.client.WaystationException;
import io.waystation.internal.env.BackgroundExecutor;
import io.waystation.internal.tls.NodeTls;
import io.waystation.management.ManagementException;
import io.waystation.management.core.connect.BrokerGroup;
import io.waystation.management.core.connect.Cluster;
import io.waystation.management.core.connect.GroupReader;
import io.waystation.management.core.connect.ReplicaFacts;
import io.waystation.management.core.state.KeyValueCache;
import io.waystation.management.monitoring.alert.Alarm.Cause;
import io.waystation.management.monitoring.alert.AlarmBoard;
import io.waystation.management.monitoring.alert.AlarmRules;
import io.waystation.management.monitoring.alert.Certificates;
import io.waystation.management.monitoring.alert.JmsAlarmRules;
import io.waystation.management.monitoring.alert.LagThresholds;
import io.waystation.management.monitoring.alert.Notifiers;
import io.waystation.management.monitoring.alert.ThresholdRules;
import io.waystation.management.monitoring.metrics.ConsumerHealth;
import io.waystation.management.monitoring.metrics.ConsumerSamples;
import io.waystation.management.monitoring.metrics.HistoryStore;
import io.waystation.management.monitoring.metrics.Measurements;
import io.waystation.management.monitoring.metrics.PrimaryChange;
import io.waystation.management.monitoring.metrics.Resolution;
import io.waystation.management.monitoring.metrics.Series;
import io.waystation.management.monitoring.metrics.TrafficSamples;
import io.waystation.management.monitoring.prometheus.Monitoring;
import io.waystation.management.monitoring.storage.StorageReader;
import io.waystation.management.recovery.backup.LastBackups;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Samples the cluster every ten seconds in the background. It stores the metrics, evaluates the
 * alarm rules and triggers master rebalancing.
 */
final class Sampler implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(Sampler.class);
    private static final long STEP_MS = Resolution.FINE.stepMs();
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(10);

    private final Cluster cluster;
    private final GroupReader reader;
    private final Supplier<List<String>> disconnectedNodes;
    private final NodeTls tls;
    private final HistoryStore store;
    private final AlarmBoard board;
    private final KeyValueCache settings;
    private final Notifiers notifiers;
    private final MasterRebalancer masters;
    private final Monitoring monitoring;
    private final InstantSource clock;
    private final Measurements measurements = new Measurements();
    private final JmsAlarmRules jmsRules = new JmsAlarmRules();
    private final ThresholdRules<ConsumerHealth> consumerRules = ThresholdRules.ofConsumers();
    private final ConsumerSamples consumers = new ConsumerSamples();
    private final TrafficSamples traffic;
    private final LagThresholds thresholds;
    private final BackgroundExecutor executor =
            new BackgroundExecutor(
                    "history", 1, (_, e) -> LOG.error("Failed to sample the cluster", e));
    private List<BrokerGroup> groups = List.of();

    private long sampledMs;

    Sampler(
            Cluster cluster,
            GroupReader reader,
            Supplier<List<String>> disconnectedNodes,
            NodeTls tls,
            HistoryStore store,
            AlarmBoard board,
            KeyValueCache settings,
            Notifiers notifiers,
            MasterRebalancer masters,
            Monitoring monitoring,
            InstantSource clock) {
        this.cluster = cluster;
        this.reader = reader;
        this.disconnectedNodes = disconnectedNodes;
        this.tls = tls;
        this.store = store;
        this.traffic = store.traffic();
        this.board = board;
        this.settings = settings;
        this.notifiers = notifiers;
        this.masters = masters;
        this.monitoring = monitoring;
        this.clock = clock;
        thresholds = new LagThresholds(cluster::client, clock);
    }

    /**
     * Takes a sample immediately. Later samples are taken in the middle of each ten-second
     * interval, so that timer jitter leaves no interval without a sample.
     */
    void start() {
        executor.execute(this::sampleRepeatedly);
    }

    private void sampleRepeatedly() {
        long toMiddleMs = STEP_MS + STEP_MS / 2 - clock.millis() % STEP_MS;
        executor.schedule(TimeUnit.MILLISECONDS.toNanos(toMiddleMs), this::sampleRepeatedly);
        sample();
    }

    private void sample() {
        long nowMs = clock.millis();
        // Take at most one sample per interval, even if the clock has been set back.
        if (Resolution.FINE.stepOf(nowMs) == Resolution.FINE.stepOf(sampledMs)) {
            return;
        }
        try {
            Map<Series, Double> charted = takeSample(nowMs);
            sampledMs = nowMs;
            record(nowMs, charted);
            monitoring.updateStorage(new StorageReader(cluster));
            traffic.poll(cluster, groups);
            thresholds.poll(settings.current());
            consumers.poll(cluster, groups);
            monitoring.updateConsumers(consumers.latest());
            traffic.updateConsumers(consumers.latest());
        } catch (WaystationException | ManagementException e) {
            LOG.debug("Failed to sample the cluster: {}", e.toString());
        } catch (RuntimeException e) {
            LOG.error("Failed to sample the cluster", e);
        }
        traffic.jms().startPoll(cluster);
    }

    /** A failure, as on a full disk, must not stop the figures and alarms that report that disk. */
    private void record(long nowMs, Map<Series, Double> charted) {
        try {
            if (!charted.isEmpty()) {
                store.add(nowMs, charted);
            }
        } catch (ManagementException e) {
            LOG.debug("Failed to write the history of the charts: {}", e.toString());
        }
    }

    /** Takes one sample, updates the alarms, and returns the values for the charts. */
    private Map<Series, Double> takeSample(long nowMs) {
        Map<String, List<ReplicaFacts>> reports;
        try {
            reports = reader.queryReplicas();
        } catch (WaystationException e) {
            updateAlarms(nowMs, Map.of(new Cause("NO_NAME_SERVER", ""), 0L));
            groups = List.of();
            publish(nowMs, Map.of());
            return Map.of();
        }
        Map<Series, Double> values = measurements.sample(nowMs, reports);
        Map<Series, Double> charted = new HashMap<>(values);
        traffic.addCharted(charted);
        PrimaryChange.addCharted(monitoring.links(), charted);
        values.putAll(traffic.backlogs());
        board.setPrimaryUnknown(reader.lacksPrimary(reports));
        board.collect(nowMs, reports);
        updateAlarms(nowMs, find(nowMs, reports, values));
        publish(nowMs, reports);
        return charted;
    }

    private void publish(long nowMs, Map<String, List<ReplicaFacts>> reports) {
        monitoring.update(
                new Monitoring.Sample(
                        nowMs,
                        groups,
                        reports,
                        traffic.backlogs(),
                        traffic.omittedGroups(),
                        board.list()));
    }

    private void updateAlarms(long nowMs, Map<Cause, Long> found) {
        board.update(nowMs, found);
        notifiers.update(board);
    }

    private Map<Cause, Long> find(
            long nowMs, Map<String, List<ReplicaFacts>> reports, Map<Series, Double> values) {
        Map<Cause, Long> found = new HashMap<>();
        try {
            groups = reader.groups(reports);
            masters.poll(nowMs, groups, reader.failing());
        } catch (ManagementException e) {
            groups = GroupReader.standalone(reports);
            found.put(new Cause("NO_CONTROLLER", ""), 0L);
        }
        // The link's alarms report the loss of the other site, with the right remedy.
        List<BrokerGroup> own = groups.stream().filter(not(reader::isOfOtherSite)).toList();
        found.putAll(AlarmRules.in(settings.current()).find(own, values));
        thresholds.apply(settings.current(), found);
        found.putAll(
                consumerRules.find(
                        settings.current(),
                        LagThresholds.withoutOwnDelays(settings.current(), consumers.latest())));
        found.putAll(AlarmRules.findUnreachableWithoutReplicas(groups, disconnectedNodes.get()));
        found.putAll(LastBackups.find(settings.current(), groups, nowMs));
        found.putAll(jmsRules.find(settings.current(), traffic.jms().latest()));
        Map<String, List<X509Certificate>> certificates = tls.admin().certificates();
        found.putAll(
                Certificates.find(
                        settings.current(),
                        node ->
                                certificates.getOrDefault(node, List.of()).stream()
                                        .map(Certificates.Validity::of)
                                        .toList(),
                        nowMs));
        return found;
    }

    @Override
    public void close() {
        if (!executor.abort(CLOSE_TIMEOUT)) {
            LOG.warn("A metrics sample is still running at shutdown");
        }
    }
}
