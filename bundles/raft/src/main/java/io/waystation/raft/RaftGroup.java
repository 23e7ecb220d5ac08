package io.waystation.raft;

import io.waystation.spi.NodeId;

import org.jspecify.annotations.Nullable;
import org.osgi.annotation.versioning.ProviderType;

import java.nio.ByteBuffer;
import java.util.Set;

/** This node's member of a Raft group. Thread-safe. */
@ProviderType
public interface RaftGroup extends AutoCloseable {
    /** The maximum size of a command. */
    int COMMAND_BYTES_MAX = 8 << 20;

    /**
     * Proposes a command. It fails unless this member is the leader. Never blocks.
     *
     * @param command the bytes from its position to its limit, which are copied before this method
     *     returns
     * @param done called once, on any thread, possibly before this method returns
     */
    void propose(ByteBuffer command, ProposalListener done);

    /**
     * Returns whether this member is the leader, as last reported to its state machine. The result
     * may be stale: another member may have been elected, so only applied commands are
     * authoritative.
     */
    boolean isLeader();

    /** Returns the current leader, or null if this member knows of none. */
    @Nullable NodeId leader();

    /**
     * Returns the nodes of the reachable members, including learners and this member, that are
     * known to have the log up to the given index. The set is empty unless this member is the
     * leader.
     */
    Set<NodeId> replicatedTo(long index);

    /** Returns the current membership; see {@link RaftLog#members}. */
    @Nullable RaftMembers members();

    /** Starts a membership change; see {@link RaftLog#changeMembers}. */
    void changeMembers(RaftMembers members);

    /**
     * Transfers leadership to the member with the longest log. This member remains the leader if
     * the transfer fails.
     */
    void handOver();

    /**
     * Reports that a node has no member of this group, so that an election after a restart does not
     * wait for it.
     */
    void reportEmpty(NodeId node);

    /**
     * Stops this member. The state machine is not called after this method returns. Blocks on disk
     * I/O.
     */
    @Override
    void close();
}
