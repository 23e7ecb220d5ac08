package io.waystation.raft;

import io.waystation.spi.NodeId;
import io.waystation.spi.log.BatchRecord;

import org.jspecify.annotations.Nullable;
import org.osgi.annotation.versioning.ProviderType;

import java.util.Map;
import java.util.Set;

/** This node's member of a Raft group that replicates a log of batch records. Thread-safe. */
@ProviderType
public interface RaftLog extends AutoCloseable {

    /**
     * Proposes a record for replication. The proposal fails unless this member is the leader. Never
     * blocks. The records of one term commit in call order, and if one does not commit, no later
     * one does.
     *
     * @param term the term from {@link RaftLogListener#leaderStarted}; the record is not appended
     *     in any other term
     * @param record the record, which must start at the log position where the previous record
     *     ends; it is copied before this method returns
     * @throws io.waystation.spi.WaystationException {@code RETRY} if the record was rejected;
     *     nothing was appended
     */
    void propose(long term, BatchRecord record);

    /** Returns the current leader, or null if no leader is known. */
    @Nullable NodeId leader();

    /**
     * Returns the reachable voters, including this member, that are known to have the log up to the
     * given index. The set is empty unless this member is the leader.
     */
    Set<NodeId> replicatedTo(long index);

    /**
     * Returns the match index of every other reachable member, including learners. The map is empty
     * unless this member is the leader.
     */
    Map<NodeId, Long> followers();

    /**
     * Returns the voters that missed the election after this member restarted. A restarted member
     * waits a limited time for the other voters before it votes. A voter that does not respond in
     * time stays in this set until it connects.
     */
    Set<NodeId> missingAtElection();

    /**
     * Returns the current membership, or null if a change is in progress or this member is not the
     * leader.
     */
    @Nullable RaftMembers members();

    /**
     * Starts a membership change on the leader. Poll {@link #members} for the result. Does nothing
     * while another change is in progress.
     *
     * @param members the new membership, which adds, removes or promotes exactly one member
     */
    void changeMembers(RaftMembers members);

    /**
     * Transfers leadership as soon as the target has this member's entire log. This member accepts
     * no proposals in the meantime. If the transfer does not complete within the election timeout,
     * this member resumes as leader in the same term. The listener is notified of both the stop and
     * the resumption. Does nothing unless this member is the leader.
     *
     * @param to the target, or null for the member with the longest log
     * @return whether the transfer was started
     */
    boolean handOver(@Nullable NodeId to);

    /**
     * Sets whether this member becomes a candidate when there is no leader; the default is true.
     * This does not affect a leadership transfer to this member.
     */
    void setElectable(boolean isElectable);

    /**
     * Stops this member. The listener is not called after this method returns. Blocks on disk I/O.
     */
    @Override
    void close();
}
