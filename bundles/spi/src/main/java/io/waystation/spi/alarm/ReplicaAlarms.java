package io.waystation.spi.alarm;

import org.osgi.annotation.versioning.ProviderType;

/**
 * Raises and clears the alarms of one replica. Thread-safe and idempotent. Alarms are kept only in
 * memory, so the caller must raise an alarm again after a restart if its condition still holds.
 * Consoles poll every ten seconds and may miss an alarm that is cleared sooner, but the node's log
 * records every alarm.
 */
@ProviderType
public interface ReplicaAlarms {
    /** A no-op implementation that discards all alarms. */
    ReplicaAlarms NONE =
            new ReplicaAlarms() {
                @Override
                public void raise(ReplicaAlarm alarm, long durationMs) {}

                @Override
                public void clear(String kind, String subject) {}
            };

    /**
     * Raises an alarm, which stays active until it is cleared. If an alarm with the same kind and
     * subject is already active, it is updated.
     */
    default void raise(ReplicaAlarm alarm) {
        raise(alarm, Long.MAX_VALUE);
    }

    /**
     * Raises or updates an alarm that clears automatically after the given duration. Use it for
     * events rather than lasting conditions.
     */
    void raise(ReplicaAlarm alarm, long durationMs);

    /** Clears an alarm if it is raised. */
    void clear(String kind, String subject);
}
