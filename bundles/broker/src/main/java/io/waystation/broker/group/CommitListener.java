package io.waystation.broker.group;

/**
 * Delivers the results of committed records to clients. Called on the group's executor;
 * implementations must not block or throw.
 */
public interface CommitListener {
    /**
     * Runs the task that completes all commands of one batch. An override can wrap the task to send
     * the client responses together, but must run it before returning.
     */
    default void runResponses(Runnable responses) {
        responses.run();
    }

    /** Called when new messages have become readable in a queue. */
    void onArrival(long queue);
}
