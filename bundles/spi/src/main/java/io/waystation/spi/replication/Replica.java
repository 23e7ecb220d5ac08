package io.waystation.spi.replication;

import io.waystation.spi.NodeId;
import io.waystation.spi.Term;
import io.waystation.spi.log.BatchRecord;

import org.osgi.annotation.versioning.ConsumerType;

import java.nio.ByteBuffer;
import java.util.Map;

/**
 * One node's copy of one group, run by a strategy. Every method is called on the group's executor
 * ({@link ReplicaContext#executor}); none may throw anything but {@link
 * io.waystation.spi.WaystationException}.
 */
@ConsumerType
public interface Replica extends AutoCloseable {

    /**
     * Starts replication. The store is open, and applied up to its applied index.
     *
     * @throws io.waystation.spi.WaystationException any category stops the group on this node, so
     *     the replica must retry transient failures, such as a full disk, itself
     */
    void start();

    /**
     * Replicates a record at the next index. Called only while this replica is master in the term.
     *
     * @param term as passed to {@link ReplicaListener#onMaster}
     * @param record starts at the log end; valid until this returns
     * @throws io.waystation.spi.WaystationException {@code RETRY} if nothing was appended; the
     *     client receives the exception's message and retries. Other categories stop the group on
     *     this node
     */
    void propose(Term term, BatchRecord record);

    /**
     * Checks that a record proposed now would be accepted. The broker calls it on the master before
     * it acknowledges a repeated send without writing it again.
     *
     * @throws io.waystation.spi.WaystationException {@code RETRY} if writes are refused
     */
    default void checkWritable(Term term) {
        // By default, committed records always have the promised durability, so there is nothing to
        // check.
    }

    /** Handles a message from this group's replica on another node. */
    void receive(NodeId from, ByteBuffer message);

    /**
     * Reports a lost connection. Messages in flight on it are lost; none arrives after this call.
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
