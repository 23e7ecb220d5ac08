package io.waystation.controller.protocol;

import io.waystation.controller.GroupCommand.AlterInSync;
import io.waystation.controller.GroupCommand.ChangeStrategy;
import io.waystation.controller.protocol.Message.DesiredStateRequest;
import io.waystation.controller.protocol.Message.HandOverRequest;
import io.waystation.controller.protocol.Message.ReplicaHeartbeat;
import io.waystation.controller.protocol.Message.ReplicaResponse;
import io.waystation.controller.protocol.PendingCommands.PendingCommand;
import io.waystation.internal.mastership.ReplicaIdentity;
import io.waystation.internal.mastership.ReplicaReport;
import io.waystation.spi.Check;
import io.waystation.spi.GroupName;
import io.waystation.spi.NodeId;
import io.waystation.spi.Term;
import io.waystation.spi.mastership.GroupDecision;
import io.waystation.spi.mastership.GroupWish;
import io.waystation.spi.mastership.LogEnd;
import io.waystation.spi.mastership.MasterFault;
import io.waystation.spi.mastership.Mastership;
import io.waystation.spi.mastership.NextEra;
import io.waystation.spi.mastership.SelfElectedReplica;
import io.waystation.spi.replication.GroupOptions;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * The controller client of a local replica: its heartbeats, and the decisions that answer them.
 * Each start of the replica (incarnation) has its own instance. The master lease is thread-safe;
 * all other non-volatile state is confined to the node's executor.
 */
final class ReplicaMastership implements Mastership {

    /** The options that the broker applies under every replication strategy. */
    private static final Set<String> STRATEGY_INDEPENDENT_OPTIONS =
            Set.of(GroupOptions.RETENTION_HOURS, GroupOptions.RETENTION_BYTES);

    private final Incarnation incarnation;
    private final NodeMastership node;
    private @Nullable ReplicaReport report;
    private @Nullable Consumer<GroupDecision> listener;
    private @Nullable GroupDecision latest;

    /**
     * The replica's effective group options: the node's settings, overridden by the configuration
     * document.
     */
    private Map<String, String> options;

    private final Map<String, String> ownOptions;
    private Map<String, String> documentOptions = Map.of();

    /** The replica's callbacks if its group elects its own master, otherwise null. */
    private volatile @Nullable SelfElectedReplica selfElected;

    private volatile boolean isVerified = true;

    private final ReplicaLease lease;
    private final PendingCommands commands;
    private final MastershipHistory history;
    private final HandOvers handOvers;

    /**
     * The properties of a replica that are fixed for one start (incarnation).
     *
     * @param id a random id that distinguishes this start of the replica from others
     */
    record Incarnation(
            GroupName group,
            NodeId node,
            ReplicaIdentity identity,
            Supplier<LogEnd> logEnd,
            Map<String, String> ownOptions,
            long id) {}

    ReplicaMastership(Incarnation incarnation, NodeMastership node) {
        this.incarnation = incarnation;
        this.node = node;
        this.lease = new ReplicaLease(node);
        commands = new PendingCommands(incarnation.group(), node);
        history = new MastershipHistory(incarnation.group(), incarnation.node(), node);
        handOvers = new HandOvers(this, incarnation, node, lease, commands, history);
        this.options = incarnation.ownOptions();
        this.ownOptions = new TreeMap<>(options);
    }

    GroupName group() {
        return incarnation.group();
    }

    // The replica may call the Mastership methods below from any thread.

    @Override
    public void join(LogEnd end, Consumer<GroupDecision> decisions) {
        node.executor()
                .execute(() -> {
                    Check.that(listener == null, "a replica joins twice");
                    report = new ReplicaReport(incarnation.identity(), end);
                    listener = decisions;
                    if (!hasLeft()) {
                        node.addReplica(this);
                    }
                });
    }

    @Override
    public void setVerified(boolean verified) {
        isVerified = verified;
    }

    @Override
    public void takeOrders(SelfElectedReplica replica) {
        selfElected = replica;
        node.executor()
                .execute(() -> {
                    if (!hasLeft()) {
                        node.addSelfElectedReplica(this);
                    }
                });
    }

    @Override
    public void alterInSync(GroupDecision expected, Set<NodeId> inSync) {
        AlterInSync command =
                new AlterInSync(
                        incarnation.group(),
                        incarnation.node(),
                        expected.term(),
                        expected.version(),
                        inSync);
        PendingCommand next = new PendingCommand(command, expected.version(), Long.MAX_VALUE);
        node.executor()
                .execute(() -> {
                    // Heartbeats already resend the pending command.
                    if (latest != null
                            && latest.version() == expected.version()
                            && !commands.isPending(next)) {
                        commands.submit(next);
                    }
                });
    }

    @Override
    public long leaseUntilNs(Term term) {
        return lease.untilNs(term);
    }

    @Override
    public boolean covers(Term term, long position) {
        return lease.covers(term, position);
    }

    @Override
    public boolean handOver() {
        return handOvers.handOver();
    }

    @Override
    public boolean isHandingOver() {
        return handOvers.isHandingOver();
    }

    @Override
    public void watchWrites(BooleanSupplier areInFlight) {
        handOvers.watchWrites(areInFlight);
    }

    @Override
    public void drainWrites(Runnable transfer) {
        handOvers.drainWrites(transfer);
    }

    @Override
    public void handOverTo(NodeId successor) {
        handOvers.handOverTo(successor);
    }

    @Override
    public void yieldTo(GroupDecision expected, NodeId successor, LogEnd common) {
        handOvers.yieldTo(expected, successor, common);
    }

    @Override
    public void resign(List<NodeId> candidates, MasterFault fault) {
        handOvers.resign(candidates, fault);
    }

    @Override
    public void serves(Term term) {
        history.serves(term, selfElected);
    }

    @Override
    public void succeeded(Term term) {
        // The controller's own elections are explained when their decision arrives.
        if (selfElected != null) {
            history.succeeded(term);
        }
    }

    @Override
    public void seeded(Term term) {
        history.seeded(term);
    }

    @Override
    public void cutOff(Term term, long messages) {
        history.cutOff(term, messages);
    }

    @Override
    public void changeStrategy(NextEra next) {
        node.executor()
                .execute(() ->
                        node.sendCommand(
                                new ChangeStrategy(
                                        incarnation.group(),
                                        incarnation.node(),
                                        latest == null ? 0 : latest.version(),
                                        next)));
    }

    @Override
    public void leave() {
        node.falseFailovers().onClosed(incarnation.group());
        lease.close();
        node.executor().execute(() -> node.removeReplica(this));
    }

    private boolean hasLeft() {
        return lease.isClosed();
    }

    // The methods below run on the executor of NodeMastership.

    /**
     * Returns this replica's part of the next heartbeat, and resends the pending command, if any.
     */
    ReplicaHeartbeat nextHeartbeat(long number) {
        commands.resend();
        // Read isVerified before the log end. Otherwise the heartbeat could report the replica as
        // verified together with a log end from before it caught up.
        Map<String, String> reported = isVerified ? options : withUnverifiedMark();
        LogEnd end = incarnation.logEnd().get();
        ReplicaLease.Claim claim =
                lease.recordHeartbeat(
                        number, options.getOrDefault(GroupOptions.STRATEGY, ""), end.position());
        return new ReplicaHeartbeat(
                incarnation.group(),
                incarnation.id(),
                Objects.requireNonNull(report),
                claim.term(),
                latest == null ? 0 : latest.version(),
                end,
                node.withFailureDetection(reported),
                claim.limit());
    }

    private Map<String, String> withUnverifiedMark() {
        Map<String, String> marked = new TreeMap<>(options);
        marked.put(ReplicaHeartbeat.UNVERIFIED, "true");
        return marked;
    }

    /**
     * Returns this replica's request for its desired state, in a group that elects its own master.
     * The request reports the strategy with which the replica started. That is still its current
     * strategy, because a strategy change restarts the replica.
     */
    DesiredStateRequest desiredStateRequest() {
        SelfElectedReplica replica = Objects.requireNonNull(selfElected);
        Map<String, String> effective = new TreeMap<>(options);
        effective.keySet().retainAll(STRATEGY_INDEPENDENT_OPTIONS);
        effective.put(
                GroupOptions.STRATEGY,
                incarnation.ownOptions().getOrDefault(GroupOptions.STRATEGY, ""));
        return new DesiredStateRequest(
                        incarnation.group(),
                        List.copyOf(replica.members()),
                        node.withFailureDetection(effective))
                .withEnd(incarnation.logEnd().get());
    }

    void onDesiredState(GroupWish desiredState) {
        applyOptions(desiredState.options());
        List<NodeId> electable =
                desiredState.members().stream()
                        .filter(member -> !desiredState.drained().contains(member))
                        .toList();
        handOvers.setElectable(electable);
        history.setDrained(!electable.contains(incarnation.node()));
        Objects.requireNonNull(selfElected).want(desiredState);
    }

    void onHeartbeatResponse(
            NodeId voter, Message.HeartbeatResponse message, ReplicaResponse response) {
        if (response.incarnation() != incarnation.id()) {
            return;
        }
        lease.confirm(voter, message, response.confirmedTerm());
        GroupDecision decision = response.newDecision();
        if (decision != null && (latest == null || decision.version() > latest.version())) {
            applyDecision(decision);
        }
    }

    void handOver(HandOverRequest request) {
        handOvers.handOver(request);
    }

    @Nullable GroupDecision latest() {
        return latest;
    }

    @Nullable SelfElectedReplica selfElected() {
        return selfElected;
    }

    void changeVoters(Set<NodeId> voters) {
        lease.changeVoters(voters);
    }

    private void applyDecision(GroupDecision decision) {
        if (latest != null) {
            history.decided(latest, decision);
        }
        latest = decision;
        applyOptions(decision.options());
        commands.clear();
        if (hasLeft() || listener == null) {
            return;
        }
        if (updateLease(decision)) {
            node.queueHeartbeat();
        }
        listener.accept(decision);
    }

    @Override
    public void updateOwnOptions(Map<String, String> changed) {
        node.executor()
                .execute(() -> {
                    ownOptions.putAll(changed);
                    changed.keySet().forEach(option -> ownOptions.remove(option, ""));
                    applyOptions(documentOptions);
                });
    }

    @Override
    public boolean isSlow(NodeId peer) {
        // The controller does not compare disks. The broker answers this before it reaches here.
        return false;
    }

    private void applyOptions(Map<String, String> document) {
        documentOptions = document;
        options = new TreeMap<>(ownOptions);
        options.putAll(document);
    }

    /**
     * Creates, keeps or drops the master lease according to the controller's decision. Returns
     * whether there is a new lease that the voters must confirm.
     */
    private boolean updateLease(GroupDecision decision) {
        if (!decision.isMaster(incarnation.node())) {
            lease.drop();
            return false;
        }
        boolean isNew = lease.acquire(decision.term());
        handOvers.resume();
        return isNew;
    }
}
