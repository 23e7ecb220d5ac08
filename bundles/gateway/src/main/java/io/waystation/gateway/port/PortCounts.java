package io.waystation.gateway.port;

import io.waystation.gateway.session.CallCounts;
import io.waystation.spi.alarm.ReplicaAlarm;
import io.waystation.spi.management.PluginMetric;
import io.waystation.wire.net.LogLimiter;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** Counts what has happened to the clients of one protocol. Thread-safe. */
final class PortCounts {
    private static final Logger LOG = LoggerFactory.getLogger(PortCounts.class);

    /** How long the alarm lasts after the latest dropped send. */
    private static final long ALARM_NS = TimeUnit.MINUTES.toNanos(10);

    final CallCounts calls = new CallCounts();

    private final String protocol;
    private final Map<CloseReason, Long> closes = new EnumMap<>(CloseReason.class);
    private final LogLimiter logLimiter = new LogLimiter();
    private long droppedSends;
    private long droppedNs;
    private @Nullable ReplicaAlarm latestDrop;

    PortCounts(String protocol) {
        this.protocol = protocol;
    }

    synchronized void countClose(CloseReason reason) {
        closes.merge(reason, 1L, Long::sum);
    }

    /** Counts sends that are lost, although their client may never learn of it. */
    synchronized void countDropped(long sends, String description) {
        droppedSends += sends;
        droppedNs = System.nanoTime();
        latestDrop = new ReplicaAlarm("SENDS_DROPPED", protocol, droppedSends, description);
        if (logLimiter.permits()) {
            LOG.warn("{}", latestDrop.message());
        }
    }

    synchronized Optional<ReplicaAlarm> alarm() {
        return Optional.ofNullable(latestDrop)
                .filter(_ -> System.nanoTime() - droppedNs < ALARM_NS);
    }

    synchronized List<PluginMetric> metrics() {
        List<PluginMetric> all = calls.metrics(protocol);
        for (CloseReason reason : CloseReason.values()) {
            all.add(
                    new PluginMetric(
                            "protocol_closes_total",
                            "Connections of a protocol plugin that the node has closed.",
                            Map.of(
                                    "protocol",
                                    protocol,
                                    "reason",
                                    reason.name().toLowerCase(Locale.ROOT)),
                            closes.getOrDefault(reason, 0L)));
        }
        all.add(
                new PluginMetric(
                        "protocol_dropped_sends_total",
                        "Sends that were not stored, and whose client did not await the outcome.",
                        Map.of("protocol", protocol),
                        droppedSends));
        return all;
    }
}
