package io.waystation.replication.masterslave;

import io.waystation.spi.NodeId;
import io.waystation.spi.Term;
import io.waystation.spi.mastership.GroupDecision;

import org.jspecify.annotations.Nullable;

/**
 * Follows a replica's decisions to prove that its election loses nothing that was acknowledged.
 * Under {@code sync} a record is acknowledged only when every in-sync replica has it, so the proof
 * holds for a replica that was running and in sync in the previous term. For the group's executor.
 */
final class Succession {
    /** A larger step between versions could hide a change to {@code async} and back. */
    private static final long VERSION_STEP_MAX = 2;

    private final NodeId self;
    private final Promise ownPromise;
    private @Nullable GroupDecision last;
    private @Nullable Term lastAsyncTerm;
    private @Nullable Term losslessTerm;

    Succession(NodeId self, Promise ownPromise) {
        this.self = self;
        this.ownPromise = ownPromise;
    }

    /**
     * Records the next decision.
     *
     * @param isVerified whether this log has caught up with a master, and so is no older copy
     */
    void decided(GroupDecision next, boolean isVerified) {
        GroupDecision before = last;
        last = next;
        if (ownPromise.unlessNamed(next) != Promise.ALL_IN_SYNC) {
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

    /** Whether this log began a term with all that was acknowledged in the term before it. */
    boolean isLossless(Term term) {
        return term.equals(losslessTerm);
    }
}
