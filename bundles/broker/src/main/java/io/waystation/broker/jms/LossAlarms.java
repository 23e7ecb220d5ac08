package io.waystation.broker.jms;

import io.waystation.broker.group.metadata.RemovalLog;
import io.waystation.broker.group.metadata.RemovalLog.StoredAlarm;
import io.waystation.broker.jms.store.Rows;
import io.waystation.spi.alarm.ReplicaAlarm;
import io.waystation.spi.alarm.ReplicaAlarms;
import io.waystation.spi.env.NodeClock;

import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * Raises the alarms about messages that a JMS policy has discarded. Each is stored in the log, so
 * that it outlasts a failover or a restart. Confined to the group's executor.
 */
final class LossAlarms {
    /** How long an alarm lasts after the latest loss. */
    private static final long DURATION_MS = TimeUnit.MINUTES.toMillis(10);

    /**
     * A full subscription can lose messages in every turn, which is too often for a record. An
     * alarm that has just been stored is therefore stored again only after this pause.
     */
    private static final long PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(200);

    private final RemovalLog records;
    private final ReplicaAlarms alarms;
    private final Rows rows;
    private final NodeClock clock;
    private final Map<String, ReplicaAlarm> unstored = new LinkedHashMap<>();
    private final Set<String> justStored = new HashSet<>();
    private final Map<String, ReplicaAlarm> repeats = new LinkedHashMap<>();
    private long pauseEndNs;

    /** Creates the instance, and raises the stored alarms for the rest of their duration. */
    LossAlarms(RemovalLog records, ReplicaAlarms alarms, Rows rows, NodeClock clock) {
        this.records = records;
        this.alarms = alarms;
        this.rows = rows;
        this.clock = clock;
        pauseEndNs = clock.monotonicNs();
        long nowMs = clock.wallMs();
        records.storedAlarms().stream()
                .filter(stored -> nowMs - stored.lastMs() < DURATION_MS)
                .sorted(Comparator.comparingLong(StoredAlarm::lastMs))
                .forEach(stored ->
                        alarms.raise(
                                stored.alarm(),
                                DURATION_MS - Math.max(0, nowMs - stored.lastMs())));
    }

    void add(ReplicaAlarm alarm) {
        String key = alarm.key();
        (justStored.contains(key) ? repeats : unstored).put(key, alarm);
    }

    /**
     * Writes the added alarms to the log, and raises them once the turn has committed. Call it
     * before the turn's last flush, so that a first alarm commits together with its loss.
     */
    void store() {
        if (clock.monotonicNs() - pauseEndNs >= 0) {
            pauseEndNs = clock.monotonicNs() + PAUSE_NS;
            unstored.putAll(repeats);
            repeats.clear();
            justStored.clear();
        }
        if (unstored.isEmpty() || !rows.isOpen()) {
            return;
        }
        List<ReplicaAlarm> stored = List.copyOf(unstored.values());
        justStored.addAll(unstored.keySet());
        unstored.clear();
        stored.forEach(records::storeAlarm);
        rows.afterCommit(() -> stored.forEach(alarm -> alarms.raise(alarm, DURATION_MS)));
    }
}
