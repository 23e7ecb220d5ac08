package io.waystation.broker.group;

import io.waystation.broker.group.Refusal.Reason;
import io.waystation.spi.NodeId;
import io.waystation.spi.WaystationException;
import io.waystation.spi.WaystationException.Category;
import io.waystation.spi.env.SerialExecutor;
import io.waystation.spi.env.SerialExecutor.Scheduled;
import io.waystation.spi.mastership.Era;
import io.waystation.spi.replication.ReplicationStrategy;

import org.jspecify.annotations.Nullable;

import java.util.concurrent.TimeUnit;

/**
 * Leads a group from one strategy to another. The master writes a last record, which says so. Once
 * that is committed nothing behind it counts, whoever is master by the old strategy, and the only
 * way on is another {@link Era}, for which each such master asks the controller. Every replica
 * enters it when it hears of it, whatever it has seen of the end before. For the executor.
 */
final class StrategyChange {
    private static final long ASK_AGAIN_NS = TimeUnit.MILLISECONDS.toNanos(100);

    private final NodeId node;
    private final LogEras eras;
    private final SerialExecutor executor;
    private final GroupEvents events;
    private final Participant participant;
    private boolean isUnderWay;
    private @Nullable Scheduled nextLook;

    /** What it is about. */
    interface Participant {
        /** By which it is one; null without any. */
        @Nullable ReplicationStrategy strategy();

        boolean isMaster();

        /** Proposes the last record of the era. */
        void endEra(ReplicationStrategy next, Completion completion);

        /** As master, asks for the next era. */
        void askForNextEra();

        /** Calls {@link StrategyChange#obey} with what is wanted now. */
        void obey();

        /** Leaves its strategy. */
        void leave(Refusal refusal);

        /** Up to where state and messages are complete. */
        long appliedIndex();
    }

    StrategyChange(
            NodeId node,
            LogEras eras,
            SerialExecutor executor,
            GroupEvents events,
            Participant participant) {
        this.node = node;
        this.eras = eras;
        this.executor = executor;
        this.events = events;
        this.participant = participant;
    }

    /** Whether a master writes nothing more. */
    boolean isUnderWay() {
        return isUnderWay;
    }

    /** Mastership begins or ends: what counts is in the log. */
    void reset() {
        isUnderWay = eras.isOver();
    }

    static Refusal refusal() {
        return new Refusal(Reason.NOT_MASTER, "the group is changing its replication strategy");
    }

    /** Does what the controller wants; harmless at any time. */
    void obey(DecisionWatch.Orders orders) {
        if (orders.era().since().compareTo(eras.now().since()) > 0) {
            enter(orders.era());
        } else if (participant.isMaster() && eras.isOver()) {
            participant.askForNextEra();
            lookAgain();
        } else if (participant.isMaster() && !isUnderWay) {
            end(events.strategy(orders.strategy()));
        }
    }

    private void lookAgain() {
        if (nextLook == null) {
            nextLook =
                    executor.schedule(
                            ASK_AGAIN_NS,
                            () -> {
                                nextLook = null;
                                participant.obey();
                            });
        }
    }

    private void enter(Era next) {
        String founder = next.founders().get(node);
        boolean isFounder = founder != null && events.isThisReplica(founder);
        participant.leave(refusal());
        eras.enter(next, isFounder, participant.appliedIndex());
        events.onStrategy(next.strategy());
    }

    /** From one that elects by itself to another such the way leads over the controller. */
    private void end(@Nullable ReplicationStrategy next) {
        ReplicationStrategy now = participant.strategy();
        if (now == null
                || next == null
                || next.name().equals(now.name())
                || now.canActAs(next.name())
                || (now.isSelfElected() && next.isSelfElected())) {
            return;
        }
        isUnderWay = true;
        try {
            participant.endEra(next, new LastRecord());
        } catch (WaystationException e) {
            if (e.category() != Category.RETRY) {
                throw e;
            }
            isUnderWay = false;
        }
    }

    /** Unless it may be in the log, the master goes on, and tries again with the next tick. */
    private final class LastRecord implements Completion {
        @Override
        public void committed() {
            participant.obey();
        }

        @Override
        public void refused(Refusal refusal) {
            isUnderWay = refusal.reason() == Reason.IN_DOUBT;
        }
    }
}
