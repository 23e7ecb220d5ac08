package io.waystation.raft;

import io.waystation.spi.NodeId;
import io.waystation.spi.WaystationException;

import org.osgi.annotation.versioning.ConsumerType;

/**
 * Receives the events of a {@link RaftLog}. The methods are called on the group's threads and must
 * not block, unless stated otherwise.
 */
@ConsumerType
public interface RaftLogListener {

    /**
     * Called when all frames up to the given index are committed and in the local log. The index
     * increases with each call.
     */
    void committed(long index);

    /**
     * Called when this member becomes the leader. Its entire log is committed and has been reported
     * through {@link #committed}. Called again with the same term after a failed leadership
     * transfer.
     */
    void leaderStarted(long term);

    /**
     * Called when this member stops being the leader. This call provides no fencing: another leader
     * may already have started. Pending proposals may or may not commit.
     */
    void leaderStopped();

    /**
     * Returns whether the listener has processed the latest {@link #leaderStarted} and {@link
     * #leaderStopped} calls. {@link RaftLog#propose} rejects records while this method returns
     * false. Checking the term would not be enough, because a leader resumes in the same term after
     * a failed leadership transfer. A stale proposal can then have the current term but the wrong
     * log position.
     */
    boolean isUpToDate();

    /** Called when this member starts to follow a leader in the given term. */
    void following(NodeId leader, long term);

    /**
     * Called repeatedly while this member cannot catch up: the leader has trimmed frames that it
     * needs, or the leader's log conflicts with frames that it has applied. The member receives no
     * more frames. It must be rebuilt from another member's log and state, under a new member
     * number.
     */
    void rebuildRequired(NodeId leader);

    /**
     * Called before this member truncates log frames that conflict with the leader's log but may
     * have been acknowledged. This happens if the frames were written before the Raft group
     * started, or if the leader was elected without this member after a restart. The frames remain
     * readable until this method returns. May block.
     *
     * @param lastIndexKept the last index that remains in the log
     * @throws WaystationException if the frames must not be discarded; this member then fails
     */
    void beforeTruncate(long lastIndexKept);

    /**
     * Called when the leader's log is missing frames that this member has already committed. This
     * happens if the leader was elected by members that run on stale copies of their disks. Only
     * commits in this Raft group count. Called once, between {@link #beforeTruncate} and {@link
     * #rebuildRequired}.
     */
    default void aheadOfLeader(NodeId leader) {
        // This notification is optional, because the rebuild does not depend on it.
    }

    /** Called when this member has stopped after a fatal error. */
    void failed(WaystationException cause);
}
