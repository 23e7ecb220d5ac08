package io.waystation.controller.protocol;

import io.waystation.controller.Election;
import io.waystation.controller.Election.Cause;
import io.waystation.controller.Election.Times;
import io.waystation.spi.GroupName;
import io.waystation.spi.NodeId;
import io.waystation.spi.Term;
import io.waystation.spi.mastership.GroupDecision;
import io.waystation.spi.mastership.SelfElectedReplica;

import org.jspecify.annotations.Nullable;

import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;

/** Tells the controller's election history when a replica served, and why it left. Thread-safe. */
final class MastershipHistory {
    /**
     * How long a resignation explains a change of master in a group that elects its own. A replica
     * on a slow disk learns of its successor late.
     */
    private static final long RESIGNATION_NS = TimeUnit.SECONDS.toNanos(30);

    private static final Departure NONE = new Departure(State.STAYING, Cause.UNKNOWN, 0);

    private final GroupName group;
    private final NodeId self;
    private final NodeMastership node;
    private final AtomicReference<Departure> departure = new AtomicReference<>(NONE);

    /** Whether this node is drained or leaving a group that elects its own master. */
    private volatile boolean isDrained;

    /** What this master has done to give up its mastership, until the outcome is known. */
    private enum State {
        STAYING,
        /** It has started a hand-over of its own accord. */
        RESIGNING,
        /**
         * It hands over because it is about to stop, which explains the change whatever else it
         * did.
         */
        STOPPING
    }

    private record Departure(State state, Cause cause, long startNs) {}

    MastershipHistory(GroupName group, NodeId self, NodeMastership node) {
        this.group = group;
        this.self = self;
        this.node = node;
    }

    void stopping() {
        departure.set(new Departure(State.STOPPING, Cause.STOPPED, nowNs()));
    }

    void resigning(Cause cause) {
        Departure next = new Departure(State.RESIGNING, cause, nowNs());
        departure.updateAndGet(last -> last.state == State.STOPPING ? last : next);
    }

    void setDrained(boolean drained) {
        isDrained = drained;
    }

    /**
     * Records that this replica serves as master.
     *
     * @param replica its callbacks if the group elects its own master, and otherwise null
     */
    void serves(Term term, @Nullable SelfElectedReplica replica) {
        node.falseFailovers().onServing(group, term);
        long now = node.environment().clock().wallMs();
        long lost =
                replica == null
                        ? 0
                        : now - TimeUnit.NANOSECONDS.toMillis(replica.withoutMasterNs());
        node.reportElection(
                group,
                Election.served(
                        term,
                        self,
                        replica == null ? Cause.UNKNOWN : Cause.REPLICAS,
                        new Times(lost, lost, 0, now)));
    }

    /** Explains a decision of the controller that follows another. */
    void decided(GroupDecision before, GroupDecision decision) {
        Departure last = Objects.requireNonNull(departure.get());
        switch (last.state) {
            case STAYING -> {}
            case STOPPING -> {
                if (!before.term().equals(decision.term())) {
                    departure.compareAndSet(last, NONE);
                    node.reportElection(group, Election.causedBy(decision.term(), last.cause));
                }
            }
            case RESIGNING -> {
                // A decision in the same term ends the attempt, and this replica remains master.
                departure.compareAndSet(last, NONE);
                if (decision.term().equals(before.term().next())
                        && decision.inSync().contains(self)) {
                    node.reportCause(group, decision.term(), last.cause);
                }
            }
        }
    }

    /** Explains why the replicas of a group that elects its own master have elected another. */
    void succeeded(Term term) {
        Departure last = departure.getAndSet(NONE);
        if (last.state == State.STOPPING) {
            node.reportCause(group, term, last.cause);
        } else if (isDrained) {
            node.reportCause(group, term, Cause.DRAINED);
        } else if (last.state == State.RESIGNING && nowNs() - last.startNs < RESIGNATION_NS) {
            node.reportCause(group, term, last.cause);
        }
    }

    void seeded(Term term) {
        node.reportElection(group, Election.causedBy(term, Cause.SEEDED));
    }

    void cutOff(Term term, long messages) {
        node.reportElection(group, Election.truncated(term, self, messages));
    }

    private long nowNs() {
        return node.environment().clock().monotonicNs();
    }
}
