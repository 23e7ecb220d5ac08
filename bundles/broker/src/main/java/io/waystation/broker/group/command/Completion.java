package io.waystation.broker.group.command;

/**
 * Receives the outcome of a command. Exactly one of the two methods is called, once: on the group's
 * executor, or on the caller's thread if the command is refused immediately. Implementations must
 * not block or throw.
 */
public interface Completion extends Refusable {

    /**
     * Called when the command's entries are committed and applied. Two kinds of commands can
     * complete before the commit: an unordered POP, and a send if the replication strategy
     * acknowledges writes before they are committed.
     */
    void committed();

    /**
     * Returns whether the call to {@link #committed} must wait for the commit, even if the
     * replication strategy acknowledges writes earlier. Only a send may return false.
     */
    default boolean needsCommit() {
        return true;
    }
}
