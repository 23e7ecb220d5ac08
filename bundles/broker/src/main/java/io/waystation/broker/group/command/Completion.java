package io.waystation.broker.group.command;

/**
 * Receives the outcome of a command. Exactly one of the two methods is called, once: on the group's
 * executor, or on the caller's thread if the command is refused immediately. Implementations must
 * not block or throw.
 */
public interface Completion {

    /**
     * Called when the command's entries are committed and applied. A send under a strategy that
     * acknowledges early, and an unordered POP, can complete before the commit.
     */
    void committed();

    /** Called when the command was not executed or its outcome is unknown. */
    void refused(Refusal refusal);

    /**
     * Returns whether {@link #committed} must wait for the commit even under a strategy that
     * acknowledges early. Only a send may return false.
     */
    default boolean needsCommit() {
        return true;
    }
}
