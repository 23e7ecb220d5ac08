package io.waystation.broker.group.alarm;

import io.waystation.broker.group.format.Names;
import io.waystation.spi.alarm.ReplicaAlarms;
import io.waystation.spi.env.NodeClock;

import java.util.function.Supplier;

/**
 * Raises the alarm for a send that a duplicate window has dropped although its body differs from
 * the original's. Such a send is probably no repeat. Thread-safe.
 */
public final class DifferingRepeats {
    private final RecurringAlarms alarms;

    /**
     * A dropped send.
     *
     * @param sender a description such as "the producer group shop at 10.0.0.7"
     */
    public record Repeat(String key, String sender) {}

    public DifferingRepeats(ReplicaAlarms alarms, NodeClock clock) {
        this.alarms = new RecurringAlarms(alarms, clock);
    }

    /** Raises or prolongs a topic's alarm. The supplier is called at most once a minute. */
    public void ofTopic(String topic, Supplier<Repeat> repeat) {
        alarms.raise("REPEAT_DIFFERS", topic, () -> describe("topic " + topic, repeat.get()));
    }

    /** Like {@link #ofTopic}, for a JMS destination such as "queue ORDERS". */
    public void ofDestination(String destination, Supplier<Repeat> repeat) {
        alarms.raise(
                "JMS_REPEAT_DIFFERS",
                destination,
                () -> describe("JMS " + destination, repeat.get()));
    }

    private static String describe(String target, Repeat repeat) {
        return "The duplicate window of the %s dropped a message from %s. It has the key '%s' of an earlier message, but another body."
                .formatted(target, repeat.sender, Names.printable(repeat.key));
    }
}
