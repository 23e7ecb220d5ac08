package io.waystation.broker.group;

import io.waystation.spi.NodeId;
import io.waystation.spi.Term;
import io.waystation.spi.WaystationException;
import io.waystation.spi.replication.ReplicationStrategy;

import org.jspecify.annotations.Nullable;

import java.util.Collection;

/**
 * The callbacks through which a group engine notifies and queries its host. They are called on the
 * group's executor and must not block or throw.
 */
public interface GroupEvents {

    /** Called when this node becomes master and starts accepting commands. */
    void onMaster(Term term);

    /** Called when this node stops being master. */
    void onNotMaster();

    /**
     * Called when this node's replica follows a master or waits for an election.
     *
     * @param term the term of the master that it follows, or the last known term
     */
    default void onSlave(Term term) {
        // Only hosts that notify clients need this event.
    }

    /**
     * Called when the site's role or the primary site's address has changed, or when this node has
     * become a standby master.
     */
    default void onSiteChange() {
        // Only hosts that publish routes need this event.
    }

    /**
     * Runs a task that completes all commands of one batch. The task must be run before this method
     * returns; an override can use it to batch the responses.
     */
    default void runResponses(Runnable responses) {
        responses.run();
    }

    /** Called when new messages have become readable in a queue. */
    void onArrival(long queue);

    /**
     * Called when a POP delivery was not acknowledged in time. The host must either move the
     * message to a retry or dead-letter topic ({@link PopService#replace}) or drop it ({@link
     * PopService#acknowledge}). The call is repeated every few seconds until it does one of the
     * two.
     */
    default void onPopExpired(PopExpired expired) {
        // Hosts without POP consumers can ignore this event.
    }

    /** Called when topics were created, updated or deleted. */
    void onTopics(Collection<TopicSettings> changed, Collection<TopicSettings> deleted);

    /**
     * Returns whether a send may automatically create a topic in this group. It may not if an
     * operator has assigned the topic to other groups.
     */
    default boolean mayCreateTopic(String topic) {
        return true;
    }

    /**
     * Returns whether a producer of the given group is connected and can receive transaction
     * checks.
     */
    boolean hasProducer(String producerGroup);

    /** Called when a transaction check must be sent to a producer. */
    void onTransactionCheck(TransactionCheck check);

    /**
     * Called when a scheduled or half message cannot be read, and therefore not delivered, because
     * its part of the log is damaged.
     *
     * @param position the log position of the message's entry
     */
    void onUnreadable(long position);

    /**
     * Called when the log cannot be trimmed further, because copying its scheduled and half
     * messages to the state would exceed their quota.
     *
     * @param copiedBytes the total size of the messages already copied
     */
    void onTrimHeld(long copiedBytes);

    /** Called on the master, at a limited rate, when retention has deleted messages. */
    default void onTrimmed(TrimSummary trimmed) {
        // Only hosts that report to operators need this event.
    }

    /**
     * Called when this replica cannot follow its master and its data must be replaced by a copy
     * from another node. The call is repeated while the condition holds.
     */
    default void onRebuild(NodeId from) {
        // A standalone host can ignore this event.
    }

    /**
     * Returns the strategy with the given name, or null if it is not installed on this node. An
     * empty name selects the default from the node's settings.
     */
    default @Nullable ReplicationStrategy strategy(String name) {
        return null;
    }

    /** Returns whether the given replica id identifies this replica's data. */
    default boolean isThisReplica(String id) {
        return false;
    }

    /** Called when the group has changed its strategy. The host must attach the named strategy. */
    default void onStrategy(String name) {
        // Hosts with only one strategy can ignore this event.
    }

    /** Called when the group has failed on this node and has stopped permanently. */
    void onFailure(WaystationException cause);
}
