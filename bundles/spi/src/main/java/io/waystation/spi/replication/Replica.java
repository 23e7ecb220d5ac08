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
     * Takes part from now on. The group's store is open; nothing behind its applied index has been
     * applied.
     *
     * @throws io.waystation.spi.WaystationException of whatever category: the group stops on this
     *     node. What may pass, such as a full disk, is tried again later by the replica itself
     */
    void start();

    /**
     * Replicates a record; only while this replica is master in this term. The strategy gives it
     * the next index.
     *
     * @param term as {@link ReplicaListener#onMaster} gave it
     * @param record starts where the log ends. Its bytes are valid until this returns
     * @throws io.waystation.spi.WaystationException {@code RETRY} when it was not taken: nothing
     *     was appended, and who sent it is told the message and tries again. Any other category
     *     stops the group on this node
     */
    void propose(Term term, BatchRecord record);

    /**
     * Checks that a record proposed now would be accepted. The broker calls it on the master before
     * it acknowledges a repeated send without writing it again.
     *
     * @throws io.waystation.spi.WaystationException {@code RETRY} if writes are refused
     */
    default void checkWritable(Term term) {
        // For strategies whose committed records always have the promised durability.
    }

    /** A message from the same group's replica on another node. */
    void receive(NodeId from, ByteBuffer message);

    /**
     * The connection to another node is gone, and with it what was under way on it; nothing that
     * was sent on it comes after this.
     */
    default void disconnected(NodeId peer) {
        // For a strategy that needs no sign of it.
    }

    /**
     * As master: up to which index each other replica that follows has told to hold the log, as
     * durably as the group wants it. To be shown, nothing else.
     */
    default Map<NodeId, Long> followers() {
        return Map.of();
    }

    /**
     * Takes no more part, in bounded time. Batches in flight stay in the log; the next instance
     * resolves them.
     */
    @Override
    void close();
}
