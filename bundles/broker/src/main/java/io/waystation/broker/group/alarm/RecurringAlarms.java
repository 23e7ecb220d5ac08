package io.waystation.broker.group.alarm;

import io.waystation.spi.alarm.ReplicaAlarm;
import io.waystation.spi.alarm.ReplicaAlarms;
import io.waystation.spi.env.NodeClock;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** Raises alarms that every message of a client can cause, for an hour each. Thread-safe. */
final class RecurringAlarms {
    private static final long ALARM_MS = TimeUnit.HOURS.toMillis(1);
    private static final long REPEAT_NS = TimeUnit.MINUTES.toNanos(1);

    private final ReplicaAlarms alarms;
    private final NodeClock clock;
    private final Map<String, Long> raisedNs = new ConcurrentHashMap<>();

    RecurringAlarms(ReplicaAlarms alarms, NodeClock clock) {
        this.alarms = alarms;
        this.clock = clock;
    }

    /** Raises or prolongs an alarm, unless that was done for its subject within the last minute. */
    void raise(String kind, String subject, Supplier<String> message) {
        long nowNs = clock.monotonicNs();
        Long lastNs = raisedNs.get(subject);
        if (lastNs == null || nowNs - lastNs >= REPEAT_NS) {
            if (raisedNs.size() > GroupAlarms.SUBJECTS_MAX) {
                raisedNs.clear();
            }
            raisedNs.put(subject, nowNs);
            alarms.raise(new ReplicaAlarm(kind, subject, 0, message.get()), ALARM_MS);
        }
    }
}
