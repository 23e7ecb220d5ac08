package io.waystation.management.monitoring.metrics;

import io.waystation.client.WaystationException;
import io.waystation.management.ManagementException;
import io.waystation.management.core.connect.Cluster;
import io.waystation.wire.jms.JmsAddress;
import io.waystation.wire.jms.JmsCommand;
import io.waystation.wire.jms.JmsField;
import io.waystation.wire.jms.JmsFields;
import io.waystation.wire.jms.JmsFigures;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.InstantSource;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * Samples the figures of the JMS destinations for metrics, alarms and charts. Thread-safe; only one
 * poll runs at a time.
 */
public final class JmsSamples {

    /** The maximum number of destinations that have their own metric series. */
    public static final int EXPORTED_MAX = 500;

    static final int CHARTED_MAX = 50;
    static final int WATCHED_MAX = 10;

    private static final Logger LOG = LoggerFactory.getLogger(JmsSamples.class);
    private static final long AGE_MS_MAX = 30_000;

    /** The charted destinations are chosen rarely, because each change stores a list of series. */
    private static final long SELECTION_INTERVAL_MS = 300_000;

    private final InstantSource clock;
    private final AtomicBoolean isPolling = new AtomicBoolean();
    private final LinkedHashSet<String> watched = new LinkedHashSet<>();
    private volatile JmsSample latest = JmsSample.UNUSED;
    private volatile Set<String> charted = Set.of();

    /** The last sample that succeeded. Only the running poll uses this and the next two fields. */
    private JmsSample measured = JmsSample.UNUSED;

    private Set<String> exported = Set.of();
    private long chartedAtMs;

    public JmsSamples(InstantSource clock) {
        this.clock = clock;
    }

    /** Returns the latest sample, or {@link JmsSample#UNKNOWN} if it is older than 30 seconds. */
    public JmsSample latest() {
        JmsSample sample = latest;
        return sample.state() == JmsSample.State.MEASURED
                        && clock.millis() - sample.timeMs() > AGE_MS_MAX
                ? JmsSample.UNKNOWN
                : sample;
    }

    /**
     * Starts a poll on its own thread, so that an unresponsive home group delays no other alarm.
     */
    public void startPoll(Cluster cluster) {
        if (isPolling.compareAndSet(false, true)) {
            Thread _ =
                    Thread.ofVirtual()
                            .name("jms-sample")
                            .start(() -> {
                                try {
                                    poll(
                                            () -> cluster.admin().isJmsInUse(),
                                            request ->
                                                    cluster.admin()
                                                            .jms(
                                                                    JmsCommand.MEASURE_DESTINATIONS,
                                                                    request));
                                } finally {
                                    isPolling.set(false);
                                }
                            });
        }
    }

    /**
     * Takes a sample.
     *
     * @param isInUse asked first, because a JMS request would make the home group permanent
     * @param broker executes {@link JmsCommand#MEASURE_DESTINATIONS}
     */
    public void poll(BooleanSupplier isInUse, UnaryOperator<JmsFields> broker) {
        boolean isUsed = latest.state() != JmsSample.State.UNUSED;
        try {
            isUsed = isInUse.getAsBoolean();
            latest = isUsed ? measure(broker) : JmsSample.UNUSED;
        } catch (WaystationException | ManagementException e) {
            LOG.debug("Failed to sample the JMS destinations: {}", e.toString());
            latest = isUsed ? JmsSample.UNKNOWN : JmsSample.UNUSED;
        }
    }

    private JmsSample measure(UnaryOperator<JmsFields> broker) {
        long nowMs = clock.millis();
        long elapsedMs =
                measured.state() == JmsSample.State.MEASURED ? nowMs - measured.timeMs() : 0;
        Map<String, JmsLoad> all = new LinkedHashMap<>();
        JmsFigures temporary = JmsFigures.NONE;
        for (Long cursor = 0L; cursor != null; ) {
            JmsFields page = broker.apply(new JmsFields().with(JmsField.CURSOR, cursor));
            for (JmsFields item : page.get(JmsField.ITEMS)) {
                JmsLoad load =
                        previous(item.get(JmsField.DESTINATION))
                                .next(JmsFigures.of(item), elapsedMs);
                all.put(load.subject(), load);
            }
            temporary = temporary.plus(JmsFigures.of(page));
            cursor = page.find(JmsField.CURSOR);
        }
        exported = JmsSelection.select(all, exported, EXPORTED_MAX);
        if (charted.size() < CHARTED_MAX || nowMs - chartedAtMs >= SELECTION_INTERVAL_MS) {
            Map<String, JmsLoad> listed = new LinkedHashMap<>(all);
            listed.values().removeIf(load -> load.belongsToBridge(all));
            charted = JmsSelection.select(listed, charted, CHARTED_MAX);
            chartedAtMs = nowMs;
        }
        measured =
                new JmsSample(
                        JmsSample.State.MEASURED,
                        nowMs,
                        Collections.unmodifiableMap(all),
                        measured.temporary().next(temporary, elapsedMs),
                        exported.stream()
                                .map(subject -> Objects.requireNonNull(all.get(subject)))
                                .toList());
        return measured;
    }

    private JmsLoad previous(JmsAddress address) {
        JmsLoad empty = JmsLoad.empty(address.isQueue() ? "queue" : "topic", address.name());
        return measured.destinations().getOrDefault(empty.subject(), empty);
    }

    /** Charts a destination from now on, until ten others have been watched more recently. */
    public synchronized void watch(String subject) {
        watched.addLast(subject);
        if (watched.size() > WATCHED_MAX) {
            watched.removeFirst();
        }
    }

    /** Adds the known values of the charted destinations to a sample for the metrics history. */
    synchronized void addCharted(Map<Series, Double> values) {
        Map<String, JmsLoad> all = latest().destinations();
        for (String subject : Stream.concat(charted.stream(), watched.stream()).toList()) {
            JmsLoad load = all.get(subject);
            if (load != null) {
                Map.of(
                                Measure.JMS_DEPTH,
                                (double) load.figures().depth(),
                                Measure.JMS_AGE,
                                load.figures().oldestAgeMs() / 1e3,
                                Measure.JMS_IN,
                                load.inPerSecond(),
                                Measure.JMS_OUT,
                                load.outPerSecond())
                        .forEach((measure, value) -> {
                            if (value >= 0) {
                                values.put(new Series(measure, subject), value);
                            }
                        });
            }
        }
    }
}
