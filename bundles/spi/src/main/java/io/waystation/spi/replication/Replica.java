package io.waystation.spi.replication;

import io.waystation.spi.NodeId;
import io.waystation.spi.Term;
import io.waystation.spi.log.BatchRecord;

import org.osgi.annotation.versioning.ConsumerType;

import java.nio.ByteBuffer;
import java.util.Map;

/**
 * One node's replica of a broker group, implemented by a replication strategy. Every method is
 * called on the group's executor ({@link ReplicaContext#executor}). Methods must not throw any
 * exception other than {@link io.waystation.spi.WaystationException}.
 */
@ConsumerType
public interface Replica extends AutoCloseable {

    /**
     * Starts replication. When this is called, the store is open and reflects all frames up to its
     * applied index.
     *
     * @throws io.waystation.spi.WaystationException if the replica cannot start. An exception of
     *     any category stops the group on this node, so the replica itself must retry transient
     *     failures such as a full disk
     */
    void start();

    /**
     * Appends a record at the next log index and replicates it. Called only while this replica is
     * the master of the given term.
     *
     * @param term the term that was passed to {@link ReplicaListener#onMaster}
     * @param record the record, whose position is the current log end; valid only until this method
     *     returns
     * @throws io.waystation.spi.WaystationException {@code RETRY} if nothing was appended; the
     *     client receives the exception's message and retries. Other categories stop the group on
     *     this node
     */
    void propose(Term term, BatchRecord record);

    /**
     * Checks that a record proposed now would be accepted. The master's broker calls this before it
     * acknowledges a duplicate send, which it does not write to the log again.
     *
     * @throws io.waystation.spi.WaystationException {@code RETRY} if writes are refused
     */
    default void checkWritable(Term term) {
        // The default accepts all writes. That is correct for a strategy whose committed records
        // always meet its durability guarantee.
    }

    /** Handles a message from this group's replica on another node. */
    void receive(NodeId from, ByteBuffer message);

    /**
     * Reports that the connection to a peer was lost. Messages that were in flight on that
     * connection are lost, and none of them arrives after this call.
     */
    default void disconnected(NodeId peer) {
        // By default, lost connections are ignored.
    }

    /**
     * Returns, on the master, the last durable index that each follower has reported. For display
     * only.
     */
    default Map<NodeId, Long> followers() {
        return Map.of();
    }

    /**
     * Stops replication in bounded time. Batches in flight stay in the log, and are committed or
     * truncated after the replica is next opened.
     */
    @Override
    void close();
}
