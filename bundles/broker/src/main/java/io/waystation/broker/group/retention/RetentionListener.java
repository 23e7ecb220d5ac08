package io.waystation.broker.group.retention;

/**
 * Receives the results of retention. Called on the group's executor; implementations must not block
 * or throw.
 */
public interface RetentionListener {

    /** Called on the master, at a limited rate, when retention has deleted messages. */
    default void onTrimmed(TrimSummary trimmed) {
        // Only hosts that report to operators need this event.
    }
}
