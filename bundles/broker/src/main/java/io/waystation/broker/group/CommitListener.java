package io.waystation.broker.group;

/**
 * Delivers the results of committed records to clients. Called on the group's executor;
 * implementations must not block or throw.
 */
public interface CommitListener {
    /**
     * Runs a task that completes all commands of one batch. The task must be run before this method
     * returns; an override can use it to batch the responses.
     */
    default void runResponses(Runnable responses) {
        responses.run();
    }

    /** Called when new messages have become readable in a queue. */
    void onArrival(long queue);
}
