package io.waystation.broker.group.lifecycle;

import io.waystation.internal.mastership.NoController;
import io.waystation.spi.NodeId;
import io.waystation.spi.Term;
import io.waystation.spi.mastership.Era;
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
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/**
 * A {@link Mastership} decorator that records two things from the controller: its latest decision,
 * for status reporting, and the group's desired replication strategy and options. It also tells the
 * strategy which peers are slow. Thread-safe.
 */
@SuppressWarnings("ReferenceEquality") // identity is meant
final class DecisionTracker implements Mastership {
    private final Mastership controller;
    private final UnaryOperator<GroupDecision> localizer;
    private final Runnable onConfigChange;
    private volatile @Nullable GroupDecision latest;
    private volatile @Nullable DesiredConfig desiredConfig;
    private volatile boolean usesController;
    private volatile @Nullable SelfElectedReplica selfElected;
    private volatile List<NodeId> desiredMembers = List.of();
    private volatile Set<NodeId> slowPeers = Set.of();

    /**
     * The group's desired configuration, as received from the controller.
     *
     * @param options the group options, as in {@link GroupDecision}
     * @param era the group's current strategy epoch
     */
    record DesiredConfig(Map<String, String> options, Era era) {
        /**
         * Returns the name of the desired strategy, or an empty string for the default from the
         * node's settings.
         */
        String strategy() {
            return options.getOrDefault(GroupOptions.STRATEGY, "");
        }
    }

    /**
     * Creates a decorator for a controller connection.
     *
     * @param onConfigChange called whenever {@link #desiredConfig} changes
     */
    DecisionTracker(
            Mastership controller,
            UnaryOperator<GroupDecision> localizer,
            Runnable onConfigChange) {
        this.localizer = localizer;
        this.controller = controller;
        this.onConfigChange = onConfigChange;
    }

    /** Returns the desired configuration, or null if the controller has not sent one yet. */
    @Nullable DesiredConfig desiredConfig() {
        return desiredConfig;
    }

    /**
     * Returns the group's options in the configuration document, by name. Returns null while the
     * controller's first response is outstanding, and an empty map if the replica uses no
     * controller.
     */
    @Nullable Map<String, String> options() {
        DesiredConfig current = desiredConfig;
        if (current != null) {
            return current.options();
        }
        return usesController ? null : Map.of();
    }

    /**
     * Returns the desired members of a group that elects its own master (as under raft), or an
     * empty list while the members are unknown.
     */
    List<NodeId> desiredMembers() {
        return desiredMembers;
    }

    /** Transfers leadership if this replica leads a group that elects its own master. */
    void handOverSelfElected(@Nullable NodeId to) {
        SelfElectedReplica replica = selfElected;
        if (replica != null) {
            replica.handOver(to);
        }
    }

    private void updateDesiredConfig(Map<String, String> options, Era era) {
        DesiredConfig current = new DesiredConfig(options, era);
        if (!current.equals(desiredConfig)) {
            desiredConfig = current;
            onConfigChange.run();
        }
    }

    /** Returns the controller's latest decision, or null if none has arrived yet. */
    @Nullable GroupDecision latest() {
        return latest;
    }

    @Override
    public void join(LogEnd end, Consumer<GroupDecision> decisions) {
        usesController = controller != NoController.INSTANCE;
        controller.join(
                end,
                decision -> {
                    latest = decision;
                    decisions.accept(localizer.apply(decision));
                    updateDesiredConfig(decision.options(), decision.era());
                });
    }

    @Override
    public void takeOrders(SelfElectedReplica replica) {
        selfElected = replica;
        usesController = controller != NoController.INSTANCE;
        controller.takeOrders(
                new SelfElectedReplica() {
                    @Override
                    public Set<NodeId> members() {
                        return replica.members();
                    }

                    @Override
                    public void want(GroupWish desired) {
                        desiredMembers = desired.members();
                        replica.want(desired);
                        updateDesiredConfig(desired.options(), desired.era());
                    }

                    @Override
                    public long withoutMasterNs() {
                        return replica.withoutMasterNs();
                    }

                    @Override
                    public void handOver(@Nullable NodeId to) {
                        replica.handOver(to);
                    }
                });
    }

    @Override
    public void alterInSync(GroupDecision expected, Set<NodeId> inSync) {
        controller.alterInSync(expected, inSync);
    }

    @Override
    public long leaseUntilNs(Term term) {
        return controller.leaseUntilNs(term);
    }

    @Override
    public boolean covers(Term term, long position) {
        return controller.covers(term, position);
    }

    @Override
    public boolean handOver() {
        return controller.handOver();
    }

    @Override
    public void handOverTo(NodeId successor) {
        controller.handOverTo(successor);
    }

    @Override
    public void resign(List<NodeId> candidates, MasterFault fault) {
        controller.resign(candidates, fault);
    }

    void setSlowPeers(Set<NodeId> peers) {
        slowPeers = peers;
    }

    @Override
    public boolean isSlow(NodeId peer) {
        return slowPeers.contains(peer);
    }

    @Override
    public boolean isHandingOver() {
        return controller.isHandingOver();
    }

    @Override
    public void drainWrites(Runnable transfer) {
        controller.drainWrites(transfer);
    }

    @Override
    public void changeStrategy(NextEra next) {
        controller.changeStrategy(next);
    }

    @Override
    public void serves(Term term) {
        controller.serves(term);
    }

    @Override
    public void seeded(Term term) {
        controller.seeded(term);
    }

    @Override
    public void cutOff(Term term, long messages) {
        controller.cutOff(term, messages);
    }

    @Override
    public void setVerified(boolean isVerified) {
        controller.setVerified(isVerified);
    }

    @Override
    public void yieldTo(GroupDecision expected, NodeId successor, LogEnd common) {
        controller.yieldTo(expected, successor, common);
    }

    @Override
    public void leave() {
        controller.leave();
    }

    @Override
    public void watchWrites(BooleanSupplier areInFlight) {
        controller.watchWrites(areInFlight);
    }

    @Override
    public void succeeded(Term term) {
        controller.succeeded(term);
    }

    @Override
    public void updateOwnOptions(Map<String, String> changed) {
        controller.updateOwnOptions(changed);
    }
}
