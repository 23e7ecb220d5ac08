package io.waystation.broker.group;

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

/** Queries and restricts this replica's part in replication. Thread-safe; never blocks. */
public final class ReplicaControl {
    private final Participation participation;
    private final SerialExecutor executor;
    private final Posts posts;
    private final Overlay overlay;

    ReplicaControl(
            Participation participation, SerialExecutor executor, Posts posts, Overlay overlay) {
        this.participation = participation;
        this.executor = executor;
        this.posts = posts;
        this.overlay = overlay;
    }

    /** Whether the controller has responded to this replica since its store was opened. */
    public boolean hasReachedController() {
        return participation.hasReachedController();
    }

    /**
     * Runs the action on the group's executor if a write would be accepted now; otherwise reports
     * the refusal that the write would get.
     */
    public void whenWritable(Runnable action, Consumer<Refusal> refused) {
        posts.post(
                () -> {
                    try {
                        Objects.requireNonNull(participation.attached())
                                .replica()
                                .checkWritable(participation.term());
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
        posts.post(() -> reply.done(overlay.nextOffset(queue)), reply::refused);
    }

    /** Returns how certain this replica's mastership is. Call it on the group's executor. */
    public MasterClaim claim(long nowNs) {
        AttachedReplica attached = participation.attached();
        if (attached == null || !participation.isMaster()) {
            return MasterClaim.NONE;
        }
        long leaseNs = attached.decisions().leaseUntilNs(participation.term());
        if (attached.strategy().isSelfElected()
                || (leaseNs != Long.MIN_VALUE && nowNs - leaseNs < 0)) {
            return MasterClaim.CONFIRMED;
        }
        try {
            attached.replica().checkWritable(participation.term());
            return MasterClaim.UNCONFIRMED;
        } catch (WaystationException fenced) {
            return MasterClaim.NONE;
        }
    }

    /**
     * Takes a replica with wrong data out of the group. It never serves as master again. If the
     * replicas elect their own master, it keeps its vote until the others have a quorum without it,
     * because a rebuilt replica needs that quorum to rejoin. Call repeatedly until it has stopped.
     *
     * @param successor takes over if this replica wins such an election meanwhile; null if none is
     *     known
     * @param healthy the other replicas that are in sync and will keep voting
     * @param whenStopped called on the group's executor if the log is no longer written
     */
    public void withdraw(@Nullable NodeId successor, Set<NodeId> healthy, Runnable whenStopped) {
        executor.execute(
                () -> {
                    participation.barFromMastership();
                    AttachedReplica attached = participation.attached();
                    if (attached != null && attached.isNeededForQuorum(healthy)) {
                        attached.decisions().handOverSelfElected(successor);
                    } else if (attached != null || participation.isStopped()) {
                        participation.stop(whenStopped);
                    }
                });
    }

    /** Returns the group's options in the configuration document; empty while they are unknown. */
    public Map<String, String> options() {
        AttachedReplica attached = participation.attached();
        Map<String, String> options = attached == null ? null : attached.decisions().options();
        return options == null ? Map.of() : options;
    }

    /** As {@link #handOver}; replicas that elect their own master prefer the given successor. */
    public void handOverTo(NodeId successor) {
        AttachedReplica attached = participation.attached();
        if (attached != null && attached.strategy().isSelfElected()) {
            attached.decisions().handOverSelfElected(successor);
        } else {
            handOver();
        }
    }

    /** Returns the progress of the log's writes. */
    public List<DiskActivity> diskActivities() {
        return participation.log().activities();
    }

    /** Returns the group's executor while this replica is master. */
    public Optional<SerialExecutor> masterExecutor() {
        return participation.isMaster() ? Optional.of(executor) : Optional.empty();
    }

    /** Returns the in-sync set as far as this replica knows it. */
    public Set<NodeId> inSync() {
        return participation.inSync();
    }

    /** Asks for another in-sync replica to become master if this one is. */
    public void handOver() {
        AttachedReplica attached = participation.attached();
        if (attached != null && participation.isMaster()) {
            boolean unused = attached.decisions().handOver();
        }
    }
}
