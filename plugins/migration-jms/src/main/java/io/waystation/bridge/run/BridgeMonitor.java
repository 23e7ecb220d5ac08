package io.waystation.bridge.run;

import io.waystation.bridge.run.BridgeStatus.State;
import io.waystation.internal.env.BackgroundExecutor;
import io.waystation.management.ManagementException;
import io.waystation.spi.alarm.ReplicaAlarm;
import io.waystation.spi.management.PluginMetric;
import io.waystation.spi.management.PluginMonitor;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;

/**
 * The alarms and metrics of the bridges. The node that runs a bridge reports on it; if none does,
 * every node reports that. Thread-safe.
 */
public final class BridgeMonitor implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(BridgeMonitor.class);

    /** Longer than a failover of either broker usually takes. */
    private static final long GRACE_NS = TimeUnit.SECONDS.toNanos(15);

    private final String self;
    private final Supplier<List<BridgeStatus>> source;
    private final BackgroundExecutor executor = LocalBridges.executor("bridge-monitor");
    private Map<String, Long> downSinceNs = Map.of();
    private volatile List<BridgeStatus> statuses = List.of();
    private volatile List<ReplicaAlarm> alarms = List.of();

    public BridgeMonitor(String self, Supplier<List<BridgeStatus>> source) {
        this.self = self;
        this.source = source;
    }

    public void start() {
        executor.repeat(Duration.ZERO, Duration.ofSeconds(2), () -> poll(System.nanoTime()));
    }

    void poll(long nowNs) {
        try {
            statuses =
                    source.get().stream()
                            .filter(each ->
                                    !isReadyOnStandby(each)
                                            && (each.node().isEmpty() || each.node().equals(self)))
                            .toList();
        } catch (ManagementException e) {
            // The node raises an alarm of its own for secrets that it cannot read.
            LOG.debug("Failed to read the bridges: {}", e.getMessage());
            statuses = List.of();
        }
        Map<String, Long> down = new HashMap<>();
        List<ReplicaAlarm> raised = new ArrayList<>();
        for (BridgeStatus status : statuses) {
            String name = status.bridge().name();
            if (!isUp(status)) {
                long sinceNs = downSinceNs.getOrDefault(name, nowNs);
                down.put(name, sinceNs);
                if (nowNs - sinceNs >= GRACE_NS) {
                    raised.add(
                            new ReplicaAlarm(
                                    isWaiting(status) ? "BRIDGE_NOT_READY" : "BRIDGE_DOWN",
                                    name,
                                    0,
                                    "Bridge %s is %s. %s"
                                            .formatted(name, status.state(), status.problem())
                                            .strip()));
                }
            }
            if (status.setAside() > 0) {
                raised.add(
                        new ReplicaAlarm(
                                "BRIDGE_SET_ASIDE",
                                name,
                                status.setAside(),
                                "Bridge %s has set messages aside; the queue %s has the reasons"
                                        .formatted(name, status.bridge().asideQueue())));
            }
        }
        downSinceNs = down;
        alarms = List.copyOf(raised);
    }

    public List<ReplicaAlarm> alarms() {
        return alarms;
    }

    /**
     * Returns one monitor for each metric, so that the most bridges stay within a monitor's limit.
     */
    public List<PluginMonitor> metrics() {
        return List.of(
                metric(
                        "bridge_up",
                        "1 if the bridge is connected and not blocked.",
                        each -> isUp(each) ? 1 : 0),
                metric(
                        "bridge_depth",
                        "Messages that wait at the source; a lower bound for an inbound bridge.",
                        BridgeStatus::depth),
                metric(
                        "bridge_moved_total",
                        "Messages that this node has moved.",
                        BridgeStatus::moved),
                metric(
                        "bridge_set_aside",
                        "Messages that could not be moved.",
                        BridgeStatus::setAside));
    }

    private PluginMonitor metric(String name, String help, ToLongFunction<BridgeStatus> value) {
        return new PluginMonitor() {
            @Override
            public List<PluginMetric> metrics() {
                return statuses.stream()
                        .filter(each ->
                                each.state() != State.STANDBY && value.applyAsLong(each) >= 0)
                        .map(each ->
                                new PluginMetric(
                                        name,
                                        help,
                                        Map.of("bridge", each.bridge().name()),
                                        (double) value.applyAsLong(each)))
                        .toList();
            }
        };
    }

    private static boolean isReadyOnStandby(BridgeStatus status) {
        return status.state() == State.STANDBY && status.problem().isEmpty();
    }

    private static boolean isWaiting(BridgeStatus status) {
        return status.state() == State.STANDBY || status.state() == State.STOPPED;
    }

    private static boolean isUp(BridgeStatus status) {
        return status.state() == State.RUNNING || status.state() == State.PAUSED;
    }

    @Override
    public void close() {
        executor.shutdown();
    }
}
