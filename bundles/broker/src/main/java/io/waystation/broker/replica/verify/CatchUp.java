package io.waystation.broker.replica.verify;

import io.waystation.broker.group.lifecycle.GroupStatus;

import java.util.concurrent.CompletableFuture;

/**
 * Tracks a wait for a replica to catch up with the position that its master had committed when the
 * wait began. Not thread-safe.
 */
final class CatchUp {
    private final CompletableFuture<Boolean> result = new CompletableFuture<>();
    private volatile long target = Long.MAX_VALUE;

    /** Returns a future that completes with true when the replica has caught up. Thread-safe. */
    CompletableFuture<Boolean> result() {
        return result;
    }

    /** Returns whether a master has responded since the wait began. Thread-safe. */
    boolean hasMaster() {
        return target != Long.MAX_VALUE;
    }

    /**
     * Records a log position that the master reported after this replica began to wait. The replica
     * has caught up once it reaches the lowest such position.
     */
    void recordMasterPosition(long position) {
        target = Math.min(target, position);
    }

    /**
     * Completes {@link #result} if this replica has caught up with the master, and returns whether
     * that future is done.
     */
    boolean poll(GroupStatus own) {
        if (own.role() == GroupStatus.Role.MASTER || own.committedPosition() >= target) {
            result.complete(true);
        }
        return result.isDone();
    }
}
