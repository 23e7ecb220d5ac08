package io.waystation.broker.group.pop;

/**
 * Receives the POP deliveries that have expired. Called on the group's executor; implementations
 * must not block or throw.
 */
public interface PopListener {
    /**
     * Called when a POP delivery was not acknowledged in time. The host must either move the
     * message to a retry or dead-letter topic ({@link PopCommands#replace}) or drop it ({@link
     * PopCommands#acknowledge}). The call is repeated every few seconds until it does one of the
     * two.
     */
    default void onPopExpired(PopExpired expired) {
        // Hosts without POP consumers can ignore this event.
    }
}
