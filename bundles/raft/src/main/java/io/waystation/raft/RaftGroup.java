package io.waystation.raft;

import io.waystation.spi.NodeId;

import org.jspecify.annotations.Nullable;
import org.osgi.annotation.versioning.ProviderType;

import java.nio.ByteBuffer;
import java.util.Set;

/**
 * The local member (replica) of a Raft group that replicates commands to a state machine.
 * Thread-safe.
 */
@ProviderType
public interface RaftGroup extends AutoCloseable {
    /** The maximum size of a command. */
    int COMMAND_BYTES_MAX = 8 << 20;

    /**
     * Proposes a command for replication. The proposal fails unless this member is the leader.
     * Never blocks.
     *
     * @param command the serialized command, from the buffer's position to its limit; it is copied
     *     before this method returns
     * @param done receives the outcome; called once, on any thread, possibly before this method
     *     returns
     */
    void propose(ByteBuffer command, ProposalListener done);

    /**
     * Returns whether this member is the leader, as last reported to its state machine. The result
     * may be stale: another member may have been elected, so only applied commands are
     * authoritative.
     */
    boolean isLeader();

    /** Returns the current leader, or null if no leader is known. */
    @Nullable NodeId leader();

    /**
     * Returns the nodes whose members are reachable and known to have replicated the log up to the
     * given index. Learners and this member are included. The set is empty unless this member is
     * the leader.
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
     * Records that another node hosts no member of this group, so that the election after a restart
     * does not wait for that node.
     */
    void reportEmpty(NodeId node);

    /**
     * Stops this member. The state machine is not called after this method returns. Blocks on disk
     * I/O.
     */
    @Override
    void close();
}
