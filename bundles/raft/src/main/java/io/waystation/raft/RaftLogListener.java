package io.waystation.raft;

import io.waystation.spi.NodeId;
import io.waystation.spi.WaystationException;

import org.osgi.annotation.versioning.ConsumerType;

/** Hears from a member. Called on threads of the group; must not block. */
@ConsumerType
public interface RaftLogListener {

    /** Frames up to an index are committed, and in this log. Ascending. */
    void committed(long index);

    /**
     * This member leads in a term. Its whole log is committed, and {@link #committed} was called
     * for all of it. In the same term again when nobody took over from it.
     */
    void leaderStarted(long term);

    /**
     * This member no longer leads. No fence: another may have started before this was told. What
     * was proposed commits or not.
     */
    void leaderStopped();

    /**
     * Whether the listener acts on the last {@link #leaderStarted} and {@link #leaderStopped}. What
     * it proposes before that is not taken: after a hand-over that failed it may be of the right
     * term and not fit the log. Called by {@link RaftLog#propose}.
     */
    boolean isUpToDate();

    /** Another member leads, in a term. */
    void following(NodeId leader, long term);

    /**
     * The leader no longer keeps what this member lacks, or has other frames than this member
     * applied before the group began: it gets nothing more. A copy of another member's log and
     * state can take the place of this one's, under another number. Told again and again while it
     * is so.
     */
    void behind(NodeId leader);

    /**
     * Frames that may have been acknowledged are cut off, since the group has something else there:
     * they are older than the group, or the leader was elected without this member after a restart.
     * It is there still; cut off when this returns. May block.
     *
     * @param lastIndexKept of the log
     * @throws WaystationException when it must not be cut off: this member fails then
     */
    void cutting(long lastIndexKept);

    /**
     * The leader lacks frames that this member has committed in this group: it was elected from
     * older disks. Called once, between {@link #cutting} and {@link #behind}.
     */
    default void ahead(NodeId leader) {
        // The rebuild does not depend on it.
    }

    /** This member can take no more part. */
    void failed(WaystationException cause);
}
