package io.waystation.broker.group.lifecycle;

import io.waystation.broker.group.command.CommandDispatcher;
import io.waystation.broker.group.command.Refusal;
import io.waystation.broker.group.command.Reply;
import io.waystation.broker.group.state.Overlay;
import io.waystation.spi.NodeId;
import io.waystation.spi.WaystationException;
import io.waystation.spi.env.SerialExecutor;
import io.waystation.spi.health.DiskActivity;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/** Queries and restricts this replica's role in replication. Thread-safe; never blocks. */
public final class ReplicaControl {
    private final ReplicaLifecycle lifecycle;
    private final SerialExecutor executor;
    private final CommandDispatcher dispatcher;
    private final Overlay overlay;

    public ReplicaControl(
            ReplicaLifecycle lifecycle,
            SerialExecutor executor,
            CommandDispatcher dispatcher,
            Overlay overlay) {
        this.lifecycle = lifecycle;
        this.executor = executor;
        this.dispatcher = dispatcher;
        this.overlay = overlay;
    }

    /** Returns whether the controller has responded to this replica since its store was opened. */
    public boolean hasReachedController() {
        return lifecycle.hasReachedController();
    }

    /**
     * Runs the action on the group's executor if a write would be accepted now; otherwise reports
     * the refusal that the write would get.
     */
    public void whenWritable(Runnable action, Consumer<Refusal> refused) {
        dispatcher.post(
                () -> {
                    try {
                        Objects.requireNonNull(lifecycle.attached())
                                .replica()
                                .checkWritable(lifecycle.term());
                    } catch (WaystationException e) {
                        refused.accept(
                                new Refusal(Refusal.Reason.BUSY, String.valueOf(e.getMessage())));
                        return;
                    }
                    action.run();
                },
                refused);
    }

    /**
     * Reports the end of a queue, including the messages that this master has not applied yet.
     * Refused unless this replica is master.
     */
    public void proposedEnd(long queue, Reply<Long> reply) {
        dispatcher.post(() -> reply.done(overlay.nextOffset(queue)), reply::refused);
    }

    /** Returns how certain this replica's mastership is. Call it on the group's executor. */
    public MasterClaim claim(long nowNs) {
        AttachedReplica attached = lifecycle.attached();
        if (attached == null || !lifecycle.isMaster()) {
            return MasterClaim.NONE;
        }
        long leaseNs = attached.decisions().leaseUntilNs(lifecycle.term());
        if (attached.strategy().isSelfElected()
                || (leaseNs != Long.MIN_VALUE && nowNs - leaseNs < 0)) {
            return MasterClaim.CONFIRMED;
        }
        try {
            attached.replica().checkWritable(lifecycle.term());
            return MasterClaim.UNCONFIRMED;
        } catch (WaystationException fenced) {
            return MasterClaim.NONE;
        }
    }

    /**
     * Withdraws a replica with incorrect data from the group; it never serves as master again. If
     * the replicas elect their own master, it keeps its vote until the others have a quorum without
     * it, because a rebuilt replica needs that quorum to rejoin. Call this method repeatedly until
     * the replica has stopped.
     *
     * @param successor the node to hand over to if this replica wins an election meanwhile; null if
     *     none is known
     * @param healthy the other replicas that are in sync and will keep voting
     * @param whenStopped called on the group's executor once the log is no longer written
     */
    public void withdraw(@Nullable NodeId successor, Set<NodeId> healthy, Runnable whenStopped) {
        executor.execute(
                () -> {
                    lifecycle.barFromMastership();
                    AttachedReplica attached = lifecycle.attached();
                    if (attached != null && attached.isNeededForQuorum(healthy)) {
                        attached.decisions().handOverSelfElected(successor);
                    } else if (attached != null || lifecycle.isStopped()) {
                        lifecycle.stop(whenStopped);
                    }
                });
    }

    /** Returns the group's options in the configuration document; empty while they are unknown. */
    public Map<String, String> options() {
        AttachedReplica attached = lifecycle.attached();
        Map<String, String> options = attached == null ? null : attached.decisions().options();
        return options == null ? Map.of() : options;
    }

    /** Like {@link #handOver}, but a self-electing group prefers the given successor. */
    public void handOverTo(NodeId successor) {
        AttachedReplica attached = lifecycle.attached();
        if (attached != null && attached.strategy().isSelfElected()) {
            attached.decisions().handOverSelfElected(successor);
        } else {
            handOver();
        }
    }

    /** Returns the progress of the log's writes. */
    public List<DiskActivity> diskActivities() {
        return lifecycle.log().activities();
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
            boolean unused = attached.decisions().handOver();
        }
    }
}
