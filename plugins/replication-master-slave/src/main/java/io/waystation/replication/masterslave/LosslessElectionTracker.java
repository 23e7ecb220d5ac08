package io.waystation.replication.masterslave;

import io.waystation.spi.NodeId;
import io.waystation.spi.Term;
import io.waystation.spi.mastership.GroupDecision;

import org.jspecify.annotations.Nullable;

/**
 * Tracks the controller's decisions in order to prove that this replica's election loses no
 * acknowledged record. Under {@code sync} a record is acknowledged only when every in-sync replica
 * has it, so the proof holds for a replica that was running and in sync in the previous term.
 * Confined to the group's executor.
 */
final class LosslessElectionTracker {
    /**
     * The maximum version increase between two observed controller decisions. After a larger
     * increase, the election does not count as lossless, because the missed decisions could have
     * changed the strategy to {@code async} and back.
     */
    private static final long VERSION_STEP_MAX = 2;

    private final NodeId self;
    private final AckMode defaultAckMode;
    private @Nullable GroupDecision last;
    private @Nullable Term lastAsyncTerm;
    private @Nullable Term losslessTerm;

    LosslessElectionTracker(NodeId self, AckMode defaultAckMode) {
        this.self = self;
        this.defaultAckMode = defaultAckMode;
    }

    /**
     * Records the next controller decision for the group.
     *
     * @param isVerified whether this replica's log has caught up with a master, and is therefore
     *     not an outdated copy
     */
    void onDecision(GroupDecision next, boolean isVerified) {
        GroupDecision before = last;
        last = next;
        if (defaultAckMode.overriddenBy(next) != AckMode.ALL_IN_SYNC) {
            lastAsyncTerm = next.term();
        } else if (before != null
                && isVerified
                && before.inSync().contains(self)
                && next.term().equals(before.term().next())
                && next.version() - before.version() <= VERSION_STEP_MAX
                && !before.term().equals(lastAsyncTerm)) {
            losslessTerm = next.term();
        }
    }

    /**
     * Returns whether, at the start of the given term, this log contained every record that was
     * acknowledged in the previous term.
     */
    boolean isLossless(Term term) {
        return term.equals(losslessTerm);
    }
}
