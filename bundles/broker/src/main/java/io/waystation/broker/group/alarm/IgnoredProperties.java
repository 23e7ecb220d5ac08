package io.waystation.broker.group.alarm;

import io.waystation.spi.alarm.ReplicaAlarm;
import io.waystation.spi.alarm.ReplicaAlarms;
import io.waystation.spi.env.NodeClock;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Advises the operator of message properties that another broker acts on, but this one only stores.
 * Thread-safe.
 */
public final class IgnoredProperties {
    private static final long ALARM_MS = TimeUnit.HOURS.toMillis(1);
    private static final long REPEAT_NS = TimeUnit.MINUTES.toNanos(1);

    private final ReplicaAlarms alarms;
    private final NodeClock clock;
    private final Map<String, Long> raisedNs = new ConcurrentHashMap<>();

    public IgnoredProperties(ReplicaAlarms alarms, NodeClock clock) {
        this.alarms = alarms;
        this.clock = clock;
    }

    /**
     * Raises or prolongs the alarm for a property.
     *
     * @param property one of a fixed set of names
     * @param sender describes the client and its destination; called at most once a minute
     */
    public void report(String property, Supplier<String> sender) {
        long nowNs = clock.monotonicNs();
        Long lastNs = raisedNs.get(property);
        if (lastNs == null || nowNs - lastNs >= REPEAT_NS) {
            raisedNs.put(property, nowNs);
            String message =
                    "The property %s has no effect on the messages that %s."
                            .formatted(property, sender.get());
            alarms.raise(new ReplicaAlarm("PROPERTY_IGNORED", property, 0, message), ALARM_MS);
        }
    }
}
