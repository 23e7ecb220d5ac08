package io.waystation.raft.engine;

import com.alipay.sofa.jraft.Closure;
import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.conf.Configuration;
import com.alipay.sofa.jraft.core.NodeImpl;
import com.alipay.sofa.jraft.entity.LogEntry;
import com.alipay.sofa.jraft.entity.Task;

import io.waystation.raft.RaftMember;
import io.waystation.raft.RaftMembers;
import io.waystation.raft.rpc.PeerIds;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Reads and changes the membership of a group, one change at a time. Thread-safe.
 *
 * <p>SOFAJRaft stops replicating to a learner that is promoted directly. A promotion therefore has
 * two steps: the learner is removed, and then added as a voter, which waits until it has caught up.
 * If the leader fails between the steps, the member is outside the group and starts again as a
 * learner.
 */
final class MemberChanges {
    private static final Logger log = LoggerFactory.getLogger(MemberChanges.class);

    private final NodeImpl node;
    private final AtomicBoolean isChanging = new AtomicBoolean();
    private volatile RaftMembers lastRead = PeerIds.members(new Configuration());

    MemberChanges(NodeImpl node) {
        this.node = node;
    }

    /** Returns the membership as specified by {@link io.waystation.raft.RaftLog#members}. */
    @Nullable RaftMembers members() {
        return isLeader() && !isChanging.get() ? current() : null;
    }

    /** Returns this member's current configuration, which may be uncommitted. */
    RaftMembers current() {
        RaftMembers now = PeerIds.members(node.getCurrentConf());
        lastRead = now;
        return now;
    }

    /**
     * Returns the current configuration on a leader, and otherwise the last one read. This avoids
     * SOFAJRaft's lock, which a former leader holds while it fsyncs its new term and vote.
     */
    RaftMembers lastKnown() {
        return isLeader() ? current() : lastRead;
    }

    private boolean isLeader() {
        return node.isLeader(/* blocking= */ false);
    }

    /**
     * Starts a membership change as specified by {@link io.waystation.raft.RaftLog#changeMembers}.
     */
    void change(RaftMembers desired) {
        if (!isChanging.compareAndSet(false, true)) {
            return;
        }
        RaftMembers now = current();
        log.info("Raft group {}: changing members from {} to {}", node.getGroupId(), now, desired);
        RaftMembers first = desired;
        for (RaftMember learner : now.learners()) {
            first = desired.voters().contains(learner) ? first.without(learner) : first;
        }
        Closure second = status -> apply(desired, status, this::onChangeComplete);
        apply(first, Status.OK(), first.equals(desired) ? this::onChangeComplete : second);
    }

    private void apply(RaftMembers members, Status before, Closure done) {
        if (before.isOk()) {
            node.changePeers(PeerIds.of(members), done);
            appendEmptyEntry();
        } else {
            done.run(before);
        }
    }

    /**
     * Appends an empty entry, because SOFAJRaft notices that a member has caught up only when the
     * member acknowledges an entry.
     */
    private void appendEmptyEntry() {
        try {
            node.apply(new Task(LogEntry.EMPTY_DATA, status -> {}));
        } catch (IllegalStateException closing) {
            log.debug(
                    "Raft group {}: closed during a membership change", node.getGroupId(), closing);
        }
    }

    private void onChangeComplete(Status status) {
        if (!status.isOk()) {
            log.info(
                    "Raft group {}: membership change failed: {}",
                    node.getGroupId(),
                    status.getErrorMsg());
        }
        isChanging.set(false);
    }
}
