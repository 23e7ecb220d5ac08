package io.waystation.internal.alarm;

import io.waystation.spi.alarm.ReplicaAlarm;
import io.waystation.spi.alarm.ReplicaAlarms;

import java.util.Optional;

/**
 * A limit that all applications share, so that one of them can exhaust it for the others. The alarm
 * {@link #ALARM} warns before it is reached. Immutable.
 *
 * @param subject what is counted, in the plural, such as {@code "topics"}; it identifies the alarm
 * @param remedy a sentence that tells the operator what to do
 */
public record SharedLimit(String subject, long max, String remedy) {
    /** The kind of the alarm. Its value is the amount in use. */
    public static final String ALARM = "LIMIT_NEAR";

    private static final int WARNING_PERCENT = 80;
    private static final long ALARM_MS = 30_000;

    /** Returns the limit on the client connections of a port, such as {@code "the name server"}. */
    public static SharedLimit ofConnections(String port, long max) {
        return new SharedLimit(
                "connections to " + port, max, "Look for an application that leaks connections.");
    }

    /** Returns whether an amount is at least 80% of a maximum. */
    public static boolean isNear(long used, long max) {
        return used * 100.0 >= (double) max * WARNING_PERCENT;
    }

    /** Returns the alarm if the amount in use is {@linkplain #isNear near} this limit. */
    public Optional<ReplicaAlarm> alarm(long used) {
        if (!isNear(used, max)) {
            return Optional.empty();
        }
        String message = "%d of at most %d %s are in use. %s".formatted(used, max, subject, remedy);
        return Optional.of(new ReplicaAlarm(ALARM, subject, used, message));
    }

    /** Raises the {@link #alarm}, if there is one, for 30 seconds. Call it more often than that. */
    public void report(long used, ReplicaAlarms alarms) {
        alarm(used).ifPresent(alarm -> alarms.raise(alarm, ALARM_MS));
    }
}
