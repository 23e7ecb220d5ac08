package io.waystation.broker.group.lifecycle;

import io.waystation.broker.group.command.Completion;
import io.waystation.broker.group.command.Refusal;
import io.waystation.spi.NodeId;
import io.waystation.spi.Term;
import io.waystation.spi.WaystationException;
import io.waystation.spi.replication.Replica;
import io.waystation.spi.replication.ReplicationStrategy;

/** The engine's reactions to lifecycle and replication events. Called on the group's executor. */
public interface ReplicaCallbacks {
    /** Starts the components that write to the log, because this node has become master. */
    void startMastership(Replica master, Term term);

    /**
     * Proposes the open batch immediately. Called when the master has stopped accepting commands
     * and is completing those in flight.
     */
    void beginDrain();

    /** Returns whether no batch is open or in flight. */
    boolean isIdle();

    /**
     * Stops the components that write to the log, and refuses the commands in flight, because this
     * node is no longer master.
     */
    void endMastership(Refusal refusal);

    /** Reports that this replica follows a master or waits for an election. */
    void follow(Term term);

    /** Applies the frames up to the given index, which are now committed. */
    void committed(long index);

    /**
     * Acknowledges sends to their producers without waiting for their records to be committed, as
     * asynchronous replication allows. This applies to all records that end at or before the given
     * log position.
     */
    void acknowledged(long position);

    /** Fails the commands in flight, whose records may or may not be committed later. */
    void failInFlight(Refusal refusal);

    /** Returns the index of the last frame that is applied to the state and the store. */
    long appliedIndex();

    /** Reports that this replica's data must be replaced by a copy from the given node. */
    void rebuild(NodeId from);

    /**
     * Writes the barrier, the final record of the current strategy epoch. Called only on the
     * master.
     *
     * @throws WaystationException ({@code RETRY}) if the record cannot be written now
     */
    void endEpoch(ReplicationStrategy next, Completion completion);

    /** Reports that the group has failed and stopped on this node. */
    void failed(WaystationException cause);
}
