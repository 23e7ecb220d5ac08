package io.waystation.broker.limits;

import io.waystation.spi.alarm.ReplicaAlarm;

/**
 * Creates the alarms for messages that the master cannot process and skips, so that they do not
 * block other messages.
 */
public final class SetAside {
    private static final String KIND = "SET_ASIDE";

    private SetAside() {}

    /**
     * Returns the alarm for a scheduled or half message that was skipped, identified by its log
     * position.
     */
    public static ReplicaAlarm pendingMessage(long position) {
        return new ReplicaAlarm(
                KIND,
                Long.toString(position),
                0,
                "The scheduled or half message at position "
                        + position
                        + " cannot be processed and is set aside. The next master tries again:"
                        + " hand over to another replica, or restore the log from a backup.");
    }

    /** Returns the alarm for an expired POP delivery that cannot be written to its retry topic. */
    public static ReplicaAlarm popRetry(String consumerGroup, String cause) {
        return new ReplicaAlarm(
                KIND,
                consumerGroup,
                0,
                "An unacknowledged message of consumer group "
                        + consumerGroup
                        + " cannot be redelivered and is retried every 5 s: "
                        + cause);
    }
}
