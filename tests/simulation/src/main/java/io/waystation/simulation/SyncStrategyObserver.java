package io.waystation.simulation;

import io.waystation.spi.env.SerialExecutor;
import io.waystation.spi.mastership.GroupDecision;
import io.waystation.spi.mastership.LogEnd;
import io.waystation.spi.mastership.Mastership;
import io.waystation.spi.replication.GroupOptions;

import java.util.function.Consumer;

/**
 * Observes a replica's decisions to determine when it is certain to use the {@code sync} strategy.
 */
final class SyncStrategyObserver extends ProxyMastership {
    private static final String SYNC = "sync";

    private final SerialExecutor executor;
    private final String ownStrategy;
    private boolean isSyncDecided;
    private boolean isSync;

    /**
     * Creates the observer.
     *
     * @param executor the replica's executor
     * @param ownStrategy the strategy that applies if a decision names none
     */
    SyncStrategyObserver(Mastership real, SerialExecutor executor, String ownStrategy) {
        super(real);
        this.executor = executor;
        this.ownStrategy = ownStrategy;
    }

    /**
     * Returns true from the time the replica has processed a decision for sync until a decision for
     * another strategy arrives.
     */
    boolean isSync() {
        return isSync;
    }

    @Override
    public void join(LogEnd end, Consumer<GroupDecision> decisions) {
        super.join(
                end,
                decision -> {
                    isSyncDecided =
                            SYNC.equals(
                                    decision.options()
                                            .getOrDefault(GroupOptions.STRATEGY, ownStrategy));
                    isSync &= isSyncDecided;
                    decisions.accept(decision);
                    // This task is queued after the one in which the replica processes the
                    // decision.
                    executor.execute(() -> isSync = isSyncDecided);
                });
    }
}
