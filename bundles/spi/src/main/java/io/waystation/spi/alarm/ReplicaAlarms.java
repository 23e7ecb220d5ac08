package io.waystation.spi.alarm;

import org.osgi.annotation.versioning.ProviderType;

/**
 * Raises and clears the alarms of one replica. Thread-safe and idempotent. Alarms are kept in
 * memory: raise one again after a restart if its condition still holds. Consoles poll every ten
 * seconds, so they may miss an alarm that is cleared sooner; the node's log has all of them.
 */
@ProviderType
public interface ReplicaAlarms {
    /** Discards all alarms. */
    ReplicaAlarms NONE =
            new ReplicaAlarms() {
                @Override
                public void raise(ReplicaAlarm alarm, long durationMs) {}

                @Override
                public void clear(String kind, String subject) {}
            };

    /** Raises an alarm until it is cleared, or updates the one with the same kind and subject. */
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
