package io.waystation.raft.engine;

import com.alipay.sofa.jraft.Closure;
import com.alipay.sofa.jraft.Status;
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
 * Who belongs to a group, and its changes, one at a time. Thread-safe.
 *
 * <p>SOFAJRaft ceases to feed a learner that becomes a voter. So that takes two steps: it leaves,
 * and joins as a voter, which waits until it has the log. When the leader is lost in between, it is
 * outside, and begins as a learner again.
 */
final class MemberChanges {
    private static final Logger log = LoggerFactory.getLogger(MemberChanges.class);

    private final NodeImpl node;
    private final AtomicBoolean isUnderWay = new AtomicBoolean();

    MemberChanges(NodeImpl node) {
        this.node = node;
    }

    /** As {@link io.waystation.raft.RaftLog#members}. */
    @Nullable RaftMembers members() {
        return node.isLeader() && !isUnderWay.get() ? known() : null;
    }

    /** As this member knows them, perhaps not committed. */
    RaftMembers known() {
        return PeerIds.members(node.getCurrentConf());
    }

    /** As {@link io.waystation.raft.RaftLog#change}. */
    void change(RaftMembers wanted) {
        if (!isUnderWay.compareAndSet(false, true)) {
            return;
        }
        RaftMembers now = known();
        log.info("Raft group {}: changing members from {} to {}", node.getGroupId(), now, wanted);
        RaftMembers first = wanted;
        for (RaftMember learner : now.learners()) {
            first = wanted.voters().contains(learner) ? first.without(learner) : first;
        }
        Closure second = status -> apply(wanted, status, this::ended);
        apply(first, Status.OK(), first.equals(wanted) ? this::ended : second);
    }

    private void apply(RaftMembers members, Status before, Closure done) {
        if (before.isOk()) {
            node.changePeers(PeerIds.of(members), done);
            appendNothing();
        } else {
            done.run(before);
        }
    }

    /** SOFAJRaft sees that a member has caught up when that takes something, and not before. */
    private void appendNothing() {
        try {
            node.apply(new Task(LogEntry.EMPTY_DATA, status -> {}));
        } catch (IllegalStateException closing) {
            log.debug(
                    "Raft group {}: closed during a membership change", node.getGroupId(), closing);
        }
    }

    private void ended(Status status) {
        if (!status.isOk()) {
            log.info(
                    "Raft group {}: membership change failed: {}",
                    node.getGroupId(),
                    status.getErrorMsg());
        }
        isUnderWay.set(false);
    }
}
