package io.waystation.broker.floating;

import io.waystation.broker.group.lifecycle.MasterClaim;
import io.waystation.broker.group.lifecycle.ReplicaView;
import io.waystation.spi.env.NodeClock;
import io.waystation.spi.env.SerialExecutor;

import java.util.concurrent.CompletableFuture;

/**
 * Tells a load balancer whether this replica is the serving master. It applies the rule of the
 * floating address, so it fails as soon as the replica is fenced, but not merely because the
 * controller is down. Thread-safe; never blocks.
 */
public final class MasterCheck {
    private final ReplicaView replica;
    private final NodeClock clock;
    private final SerialExecutor executor;
    private CompletableFuture<Boolean> pending = CompletableFuture.completedFuture(false);

    /** Creates a check that runs on the group's executor, so a stalled master does not respond. */
    public MasterCheck(ReplicaView replica, NodeClock clock, SerialExecutor executor) {
        this.replica = replica;
        this.clock = clock;
        this.executor = executor;
    }

    /** Concurrent requests share one task, so that they cannot fill the group's queue. */
    public synchronized CompletableFuture<Boolean> isServing() {
        if (pending.isDone()) {
            CompletableFuture<Boolean> next = new CompletableFuture<>();
            pending = next;
            if (!executor.execute(() -> next.complete(evaluate()))) {
                next.complete(false);
            }
        }
        return pending;
    }

    private boolean evaluate() {
        return (replica.isMaster() || replica.isReadOnly())
                && replica.claim(clock.monotonicNs()) != MasterClaim.NONE;
    }
}
