package io.waystation.broker.group.metadata;

import io.waystation.broker.group.command.Completion;
import io.waystation.broker.group.command.Reply;

/**
 * The commands for the queue locks of ordered consumers. Thread-safe; a replica that is not master
 * refuses them.
 */
public interface LockCommands {
    /**
     * Acquires or renews queue locks for a client of a consumer group. Replies with the requested
     * queues that the client now holds.
     */
    void lock(String group, String client, long[] queues, Reply<long[]> reply);

    /** Releases those of the given queue locks that the client holds. */
    void unlock(String group, String client, long[] queues, Completion completion);
}
