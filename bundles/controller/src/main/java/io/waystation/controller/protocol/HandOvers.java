package io.waystation.controller.protocol;

import io.waystation.controller.Configuration;
import io.waystation.controller.Election.Cause;
import io.waystation.controller.GroupCommand.HandOver;
import io.waystation.controller.protocol.Message.HandOverRequest;
import io.waystation.controller.protocol.PendingCommands.PendingCommand;
import io.waystation.controller.protocol.ReplicaMastership.Incarnation;
import io.waystation.spi.NodeId;
import io.waystation.spi.mastership.GroupDecision;
import io.waystation.spi.mastership.LogEnd;
import io.waystation.spi.mastership.MasterFault;
import io.waystation.spi.mastership.Mastership;
import io.waystation.spi.mastership.SelfElectedReplica;

import org.jspecify.annotations.Nullable;

import java.util.Comparator;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * Hands a replica's mastership over to another. The methods of {@link Mastership} are thread-safe,
 * and the others run on the node's executor.
 */
final class HandOvers {
    /** How long a hand-over may take before this replica resumes as master. */
    private static final long HAND_OVER_NS = 2_000_000_000;

    /**
     * The maximum time for which writes are paused during a mastership hand-over. This is well
     * below the clients' send timeout.
     */
    private static final long WRITE_PAUSE_NS = 1_000_000_000;

    private final ReplicaMastership replica;
    private final Incarnation incarnation;
    private final NodeMastership node;
    private final ReplicaLease lease;
    private final PendingCommands commands;
    private final MastershipHistory history;
    private final WriteDrain drain;

    /**
     * The nodes that may lead a group that elects its own master: its members that are not drained.
     */
    private List<NodeId> electable = List.of();

    /**
     * The monotonic time at which a hand-over paused writes. It is kept after a successful
     * hand-over, because the replica steps down only later.
     */
    private volatile @Nullable Long pausedNs;

    HandOvers(
            ReplicaMastership replica,
            Incarnation incarnation,
            NodeMastership node,
            ReplicaLease lease,
            PendingCommands commands,
            MastershipHistory history) {
        this.replica = replica;
        this.incarnation = incarnation;
        this.node = node;
        this.lease = lease;
        this.commands = commands;
        this.history = history;
        drain = new WriteDrain(node.executor(), node.environment().clock());
    }

    void setElectable(List<NodeId> nodes) {
        electable = nodes;
    }

    /** Ends the pause of the writes, because this replica is master in a new decision. */
    void resume() {
        pausedNs = null;
    }

    boolean handOver() {
        SelfElectedReplica elected = replica.selfElected();
        if (elected != null) {
            history.stopping();
            elected.handOver(null);
            return true;
        }
        if (!lease.exists()) {
            return false;
        }
        history.stopping();
        return node.executor().execute(() -> drain.before(this::handOverToNext));
    }

    boolean isHandingOver() {
        if (drain.isActive()) {
            return true;
        }
        Long sinceNs = pausedNs;
        return sinceNs != null
                && node.environment().clock().monotonicNs() - sinceNs < WRITE_PAUSE_NS;
    }

    void watchWrites(BooleanSupplier areInFlight) {
        drain.watch(areInFlight);
    }

    void drainWrites(Runnable transfer) {
        drain.before(() -> {
            pausedNs = node.environment().clock().monotonicNs();
            transfer.run();
        });
    }

    void handOverTo(NodeId successor) {
        node.executor().execute(() -> drain.before(() -> resignToFirst(successor)));
    }

    void yieldTo(GroupDecision expected, NodeId successor, LogEnd common) {
        HandOverRequest request =
                new HandOverRequest(incarnation.group(), expected.version(), successor);
        node.executor()
                .execute(() -> {
                    if (handOver(request, () -> common)) {
                        history.resigning(Cause.YIELDED);
                    }
                });
    }

    void resign(List<NodeId> candidates, MasterFault fault) {
        Cause cause =
                switch (fault) {
                    case SLOW_DISK -> Cause.SLOW_DISK;
                    case PORT_UNREACHABLE -> Cause.PORT_UNREACHABLE;
                };
        node.executor()
                .execute(() ->
                        candidates.stream()
                                .filter(this::isElectable)
                                .findFirst()
                                .ifPresent(successor -> resignTo(successor, cause)));
    }

    /** Starts a planned hand-over. A group that elects its own master drains its writes itself. */
    void handOver(HandOverRequest request) {
        if (replica.selfElected() == null) {
            drain.before(() -> handOverNow(request));
        } else {
            handOverNow(request);
        }
    }

    private void resignToFirst(NodeId preferred) {
        successors().stream()
                .min(Comparator.comparing(member -> !member.equals(preferred)))
                .ifPresent(successor -> resignTo(successor, Cause.HANDED_OVER));
    }

    private void handOverToNext() {
        GroupDecision now = replica.latest();
        List<NodeId> successors = successors();
        if (now != null && !successors.isEmpty()) {
            handOverNow(
                    new HandOverRequest(incarnation.group(), now.version(), successors.getFirst()));
        }
    }

    /** Returns the in-sync slaves that are not drained. */
    private List<NodeId> successors() {
        GroupDecision now = replica.latest();
        return now == null
                ? List.of()
                : now.members().keySet().stream()
                        .filter(member -> now.inSync().contains(member) && !now.isMaster(member))
                        .filter(member -> Configuration.masterPenalty(now.options(), member) == 0)
                        .toList();
    }

    private boolean isElectable(NodeId candidate) {
        GroupDecision latest = replica.latest();
        return latest == null
                ? electable.contains(candidate)
                : Configuration.masterPenalty(latest.options(), candidate) == 0;
    }

    private void resignTo(NodeId successor, Cause cause) {
        GroupDecision latest = replica.latest();
        long version = latest == null ? 0 : latest.version();
        if (handOverNow(new HandOverRequest(incarnation.group(), version, successor))) {
            history.resigning(cause);
        }
    }

    /**
     * Starts a hand-over. The master first releases its lease and does not regain it at this group
     * version, whatever the outcome. It keeps sending heartbeats, so that no election starts
     * meanwhile.
     *
     * @return false if the request is stale or a hand-over is in flight
     */
    private boolean handOverNow(HandOverRequest request) {
        SelfElectedReplica elected = replica.selfElected();
        if (elected != null) {
            elected.handOver(request.candidate());
            return true;
        }
        return handOver(request, incarnation.logEnd());
    }

    /**
     * Releases the lease and submits the hand-over, unless the request is stale or a hand-over is
     * in flight.
     *
     * @param required supplies the log end that the candidate must reach; called after the lease is
     *     released
     */
    private boolean handOver(HandOverRequest request, Supplier<LogEnd> required) {
        GroupDecision now = replica.latest();
        if (commands.isHandingOver()
                || now == null
                || now.version() != request.version()
                || !now.isMaster(incarnation.node())
                || !now.inSync().contains(request.candidate())) {
            return false;
        }
        pausedNs = node.environment().clock().monotonicNs();
        lease.release();
        HandOver command =
                new HandOver(
                        incarnation.group(),
                        incarnation.node(),
                        now.term(),
                        now.version(),
                        request.candidate(),
                        required.get());
        commands.submit(
                new PendingCommand(
                        command,
                        now.version(),
                        node.ports().moment().monotonicNs() + HAND_OVER_NS));
        return true;
    }
}
