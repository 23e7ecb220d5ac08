package io.waystation.broker.group.retention;

/**
 * Receives the results of retention. Called on the group's executor; implementations must not block
 * or throw.
 */
public interface RetentionListener {
    /**
     * Called when the log cannot be trimmed further. Before it trims the log, retention copies the
     * affected scheduled and half messages to the state table, and the quota for those copies would
     * be exceeded.
     *
     * @param copiedBytes the total size of the messages already copied
     */
    void onTrimHeld(long copiedBytes);

    /** Called on the master, at a limited rate, when retention has deleted messages. */
    default void onTrimmed(TrimSummary trimmed) {
        // Only hosts that report to operators need this event.
    }
}
