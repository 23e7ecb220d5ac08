package io.waystation.broker.group.alarm;

import io.waystation.spi.alarm.ReplicaAlarms;
import io.waystation.spi.env.NodeClock;

import java.util.function.Supplier;

/**
 * Advises the operator of message properties that another broker acts on, but this one only stores.
 * Thread-safe.
 */
public final class IgnoredProperties {
    private final RecurringAlarms alarms;

    public IgnoredProperties(ReplicaAlarms alarms, NodeClock clock) {
        this.alarms = new RecurringAlarms(alarms, clock);
    }

    /**
     * Raises or prolongs the alarm for a property.
     *
     * @param property one of a fixed set of names
     * @param sender describes the client and its destination; called at most once a minute
     */
    public void report(String property, Supplier<String> sender) {
        alarms.raise(
                "PROPERTY_IGNORED",
                property,
                () ->
                        "The property %s has no effect on the messages that %s."
                                .formatted(property, sender.get()));
    }
}
