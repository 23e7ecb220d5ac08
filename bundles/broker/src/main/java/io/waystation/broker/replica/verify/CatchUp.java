package io.waystation.broker.replica.verify;

import io.waystation.broker.group.lifecycle.GroupStatus;

import java.util.concurrent.CompletableFuture;

/**
 * Waits until a replica has applied what its master had committed when the wait began. Not
 * thread-safe.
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

    /** Records a position that the master reported after the wait began. */
    void recordMasterPosition(long position) {
        target = Math.min(target, position);
    }

    /** Completes the wait if the replica has caught up, and returns whether the wait has ended. */
    boolean poll(GroupStatus own) {
        if (own.role() == GroupStatus.Role.MASTER || own.committedPosition() >= target) {
            result.complete(true);
        }
        return result.isDone();
    }
}
