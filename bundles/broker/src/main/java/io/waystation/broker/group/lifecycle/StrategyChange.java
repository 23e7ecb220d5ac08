package io.waystation.broker.group.lifecycle;

import io.waystation.broker.group.command.Completion;
import io.waystation.broker.group.command.Refusal;
import io.waystation.broker.group.command.Refusal.Reason;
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
 * Moves a group from one replication strategy to another. The master writes a barrier, the final
 * record of the current strategy epoch. Once the barrier is committed, any later record of the old
 * strategy is invalid, whichever master writes it. From then on, every master of the old strategy
 * requests the next epoch ({@link Era}) from the controller. A replica enters the new epoch when it
 * receives the controller's decision, even if it has not seen the barrier. Confined to the group's
 * executor.
 */
final class StrategyChange {
    private static final long REQUEST_RETRY_NS = TimeUnit.MILLISECONDS.toNanos(100);

    private final NodeId node;
    private final StrategyEpochs epochs;
    private final SerialExecutor executor;
    private final StrategyListener listener;
    private final Participant participant;
    private boolean isInProgress;
    private @Nullable Scheduled retry;

    /** The replica whose strategy is being changed. */
    interface Participant {
        /** Returns the attached strategy, or null if there is none. */
        @Nullable ReplicationStrategy strategy();

        boolean isMaster();

        /** Proposes the barrier that ends the current epoch. */
        void endEpoch(ReplicationStrategy next, Completion completion);

        /** Requests the next epoch from the controller. Called only on the master. */
        void requestNextEpoch();

        /** Calls {@link StrategyChange#applyDecision} with the latest desired configuration. */
        void applyDecision();

        /** Detaches the strategy, and refuses the commands in flight. */
        void leave(Refusal refusal);

        /** Returns the index of the last frame that is applied to the state and the store. */
        long appliedIndex();
    }

    StrategyChange(
            NodeId node,
            StrategyEpochs epochs,
            SerialExecutor executor,
            StrategyListener listener,
            Participant participant) {
        this.node = node;
        this.epochs = epochs;
        this.executor = executor;
        this.listener = listener;
        this.participant = participant;
    }

    /**
     * Returns whether a change of replication strategy is in progress. The master writes nothing
     * meanwhile.
     */
    boolean isInProgress() {
        return isInProgress;
    }

    /**
     * Determines from the log whether a strategy change is in progress. Called when this node
     * becomes master.
     */
    void reset() {
        isInProgress = epochs.hasEnded();
    }

    static Refusal refusal() {
        return new Refusal(Reason.NOT_MASTER, "the group is changing its replication strategy");
    }

    /**
     * Takes the next step towards the desired strategy, if any. Idempotent, and safe to call in any
     * role.
     */
    void applyDecision(DecisionTracker.DesiredConfig desired) {
        if (desired.era().since().compareTo(epochs.current().since()) > 0) {
            enterEpoch(desired.era());
        } else if (participant.isMaster() && epochs.hasEnded()) {
            participant.requestNextEpoch();
            scheduleRetry();
        } else if (participant.isMaster() && !isInProgress) {
            proposeBarrier(listener.strategy(desired.strategy()));
        }
    }

    private void scheduleRetry() {
        if (retry == null) {
            retry =
                    executor.schedule(
                            REQUEST_RETRY_NS,
                            () -> {
                                retry = null;
                                participant.applyDecision();
                            });
        }
    }

    private void enterEpoch(Era next) {
        String founder = next.founders().get(node);
        boolean isFounder = founder != null && listener.isThisReplica(founder);
        participant.leave(refusal());
        epochs.enter(next, isFounder, participant.appliedIndex());
        listener.onStrategy(next.strategy());
    }

    /**
     * Proposes the barrier record that ends the current strategy epoch, if the desired strategy
     * requires a new epoch. A direct change between two strategies in which the group elects its
     * own master is not supported. The group must first change to a strategy whose master the
     * controller elects.
     */
    private void proposeBarrier(@Nullable ReplicationStrategy next) {
        ReplicationStrategy current = participant.strategy();
        if (current == null
                || next == null
                || next.name().equals(current.name())
                || current.canActAs(next.name())
                || (current.isSelfElected() && next.isSelfElected())) {
            return;
        }
        isInProgress = true;
        try {
            participant.endEpoch(next, new BarrierCompletion());
        } catch (WaystationException e) {
            if (e.category() != Category.RETRY) {
                throw e;
            }
            isInProgress = false;
        }
    }

    /**
     * Handles the outcome of writing the barrier record. If the write is refused and the record is
     * certainly not in the log, the master resumes writing and retries at the next tick.
     */
    private final class BarrierCompletion implements Completion {
        @Override
        public void committed() {
            participant.applyDecision();
        }

        @Override
        public void refused(Refusal refusal) {
            isInProgress = refusal.reason() == Reason.IN_DOUBT;
        }
    }
}
