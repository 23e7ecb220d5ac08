package io.waystation.broker.group.lifecycle;

import io.waystation.internal.health.DiskActivity;
import io.waystation.internal.health.WatchedReplica;
import io.waystation.spi.NodeId;
import io.waystation.spi.env.SerialExecutor;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/** Monitors and restricts this replica's role in replication. Thread-safe; never blocks. */
public final class ReplicaControl {
    private final ReplicaLifecycle lifecycle;
    private final SerialExecutor executor;

    public ReplicaControl(ReplicaLifecycle lifecycle, SerialExecutor executor) {
        this.lifecycle = lifecycle;
        this.executor = executor;
    }

    /**
     * Withdraws this replica from the group because its data is incorrect. It never serves as
     * master again. In a group that elects its own master, the replica keeps voting until the
     * others have a quorum without it. It needs that quorum to rejoin after its rebuild. Call this
     * method repeatedly until the replica has stopped.
     *
     * @param successor the node to hand over to if this replica wins an election meanwhile; null if
     *     none is known
     * @param healthy the other replicas that are in sync and will keep voting
     * @param whenStopped called on the group's executor once the log is no longer written
     */
    public void withdraw(@Nullable NodeId successor, Set<NodeId> healthy, Runnable whenStopped) {
        executor.execute(() -> {
            lifecycle.barFromMastership();
            AttachedReplica attached = lifecycle.attached();
            if (attached != null && attached.isNeededForQuorum(healthy)) {
                attached.decisions().handOverSelfElected(successor);
            } else if (attached != null || lifecycle.isStopped()) {
                lifecycle.stop(whenStopped);
            }
        });
    }

    /**
     * Detaches the strategy permanently so that the replica's data can be replaced, provided that
     * the replica still {@linkplain RoleListener#onRebuild needs a rebuild}. The unapplied log tail
     * is quarantined first. Exactly one of the callbacks runs, on the executor. The caller must
     * still stop the engine.
     *
     * @param refused receives the reason why the data must be kept
     */
    public void retire(Runnable whenRetired, Consumer<String> refused) {
        executor.execute(() -> {
            lifecycle.poll();
            String reason = lifecycle.retire();
            if (reason == null) {
                whenRetired.run();
            } else {
                refused.accept(reason);
            }
        });
    }

    /**
     * Requests a mastership hand-over, like {@link #handOver}, that prefers the given successor.
     */
    public void handOverTo(NodeId successor) {
        AttachedReplica attached = lifecycle.attached();
        if (attached != null && attached.strategy().isSelfElected()) {
            attached.decisions().handOverSelfElected(successor);
        } else if (attached != null && lifecycle.isMaster()) {
            attached.decisions().handOverTo(successor);
        }
    }

    /**
     * Returns a sample of the log's append and fsync counters, from which a stalled disk can be
     * detected.
     */
    public List<DiskActivity> diskActivities() {
        return lifecycle.log().activities();
    }

    /** Returns this replica's interface to the policy that replaces a failing master. */
    public WatchedReplica watch() {
        return lifecycle.watch();
    }

    /** Returns the group's executor while this replica is master. */
    public Optional<SerialExecutor> masterExecutor() {
        return lifecycle.isMaster() ? Optional.of(executor) : Optional.empty();
    }

    /** Returns the in-sync set as last reported to this replica. */
    public Set<NodeId> inSync() {
        return lifecycle.inSync();
    }

    /** Requests a hand-over to another in-sync replica if this replica is master. */
    public void handOver() {
        AttachedReplica attached = lifecycle.attached();
        if (attached != null && lifecycle.isMaster()) {
            boolean _ = attached.decisions().handOver();
        }
    }
}
