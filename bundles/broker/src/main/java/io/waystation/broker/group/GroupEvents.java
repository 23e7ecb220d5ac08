package io.waystation.broker.group;

import io.waystation.spi.NodeId;
import io.waystation.spi.Term;
import io.waystation.spi.WaystationException;
import io.waystation.spi.replication.ReplicationStrategy;

import org.jspecify.annotations.Nullable;

import java.util.Collection;

/** What others learn of a group. Called on the group's executor; must neither block nor throw. */
public interface GroupEvents {

    /** This node is master: commands are taken from now on. */
    void onMaster(Term term);

    /** This node is no longer master. */
    void onNotMaster();

    /**
     * This node has a replica that is not master: it follows one, or waits for a decision.
     *
     * @param term of the mastership that it follows, or the last one known
     */
    default void onSlave(Term term) {
        // For those that tell clients.
    }

    /**
     * The site's role or the primary site's address has changed, or this node became a standby
     * master.
     */
    default void onSiteChange() {
        // Only routes depend on it.
    }

    /** Many commands have their answers: runs what gives them, at once. */
    default void onAnswers(Runnable answers) {
        answers.run();
    }

    /** Messages can be read that a queue did not have before. */
    void onArrival(long queue);

    /**
     * A message that was given out by POP was not acknowledged in time: it is to be written where
     * it comes again ({@link Pops#replace}), or is given up ({@link Pops#acknowledge}). Told again
     * after some seconds until one of the two has happened.
     */
    default void onPopExpired(PopExpired expired) {
        // Who has no consumers by POP has nothing to do.
    }

    /** Topics were made, changed or deleted. */
    void onTopics(Collection<TopicSettings> changed, Collection<TopicSettings> gone);

    /** Whether a first send may make a topic: an operator may have put it into other groups. */
    default boolean mayMake(String topic) {
        return true;
    }

    /** Whether somebody can be asked about the transactions of a producer group. */
    boolean mayAsk(String producerGroup);

    /** Somebody is to be asked how a transaction ended. */
    void onTransactionCheck(TransactionCheck check);

    /**
     * A message that waits cannot be read and so not be delivered: its part of the log is damaged.
     *
     * @param position of its entry
     */
    void onUnreadable(long position);

    /**
     * The log is not trimmed further: the messages in it that still wait are too many to be kept
     * beside it.
     *
     * @param keptBytes of those that are
     */
    void onTrimHeld(long keptBytes);

    /** Old messages are gone, by the rules of retention; told by the master, in bounded number. */
    default void onTrimmed(Trimmed trimmed) {
        // For those that tell people.
    }

    /**
     * This replica cannot follow its master: its data has to be replaced by a copy of another
     * node's. Told again while it holds.
     */
    default void onRebuild(NodeId from) {
        // Who has no other nodes has nothing to do.
    }

    /**
     * The strategy of a name, if this node has it; for an empty name the one of the node's
     * settings.
     */
    default @Nullable ReplicationStrategy strategy(String name) {
        return null;
    }

    /** Whether this replica's data is that of an id. */
    default boolean isThisReplica(String id) {
        return false;
    }

    /** Another strategy writes the log from now on: the one to be attached. */
    default void onStrategy(String name) {
        // Who has one strategy alone has nothing to do.
    }

    /** The group has failed on this node and does nothing more. */
    void onFailure(WaystationException cause);
}
