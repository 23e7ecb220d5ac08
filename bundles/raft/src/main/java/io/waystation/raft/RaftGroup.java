package io.waystation.raft;

import io.waystation.spi.NodeId;

import org.jspecify.annotations.Nullable;
import org.osgi.annotation.versioning.ProviderType;

import java.nio.ByteBuffer;
import java.util.Set;

/** This node's member of a Raft group. Thread-safe. */
@ProviderType
public interface RaftGroup extends AutoCloseable {
    /** A command is at most this long. */
    int COMMAND_BYTES_MAX = 8 << 20;

    /**
     * Asks the group to commit a command; only its leader can. Never blocks.
     *
     * @param command from its position to its limit; copied before this returns
     * @param done called once, on any thread, perhaps before this returns
     */
    void propose(ByteBuffer command, ProposalListener done);

    /**
     * Whether this member leads, as its machine has been told. Another may lead already: only what
     * is applied is known to all.
     */
    boolean isLeader();

    /** The member that leads, as far as this one knows; null while it knows of none. */
    @Nullable NodeId leader();

    /**
     * Nodes whose members, learners too, can be reached and are known to have the log up to an
     * index, this one among them; nobody while this one does not lead.
     */
    Set<NodeId> holding(long index);

    /** As {@link RaftLog#members}. */
    @Nullable RaftMembers members();

    /** As {@link RaftLog#change}. */
    void change(RaftMembers members);

    /** Lets the member lead that has the most of the log; this one goes on when it does not. */
    void handOver();

    /** A node has no member of this group; an election after a restart does not wait for it. */
    void reportEmpty(NodeId node);

    /** Takes no more part. The machine is not called any more on return; blocks for the disk. */
    @Override
    void close();
}
