package io.waystation.simulation;

import io.waystation.spi.env.SerialExecutor;
import io.waystation.spi.mastership.GroupDecision;
import io.waystation.spi.mastership.LogEnd;
import io.waystation.spi.mastership.Mastership;
import io.waystation.spi.replication.GroupOptions;

import java.util.function.Consumer;

/**
 * Observes the controller decisions that a replica receives, to determine when the replica is
 * certain to be using the {@code sync} strategy.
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
     * @param ownStrategy the replication strategy that applies if a controller decision specifies
     *     none
     */
    SyncStrategyObserver(Mastership real, SerialExecutor executor, String ownStrategy) {
        super(real);
        this.executor = executor;
        this.ownStrategy = ownStrategy;
    }

    /**
     * Returns whether the replica is certain to be using {@code sync}. This becomes true once the
     * replica has processed a decision for {@code sync}, and false as soon as a decision for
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
                    // Update isSync in a later task, so that the replica processes the controller's
                    // decision first.
                    executor.execute(() -> isSync = isSyncDecided);
                });
    }
}
