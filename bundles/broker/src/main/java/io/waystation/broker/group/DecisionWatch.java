package io.waystation.broker.group;

import io.waystation.spi.NodeId;
import io.waystation.spi.Term;
import io.waystation.spi.mastership.Era;
import io.waystation.spi.mastership.GroupDecision;
import io.waystation.spi.mastership.GroupWish;
import io.waystation.spi.mastership.LogEnd;
import io.waystation.spi.mastership.Mastership;
import io.waystation.spi.mastership.NextEra;
import io.waystation.spi.mastership.SelfElectedReplica;
import io.waystation.spi.replication.GroupOptions;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/**
 * A way to the controller that remembers what was decided last, to show it, and what strategy is
 * wanted. Thread-safe.
 */
final class DecisionWatch implements Mastership {
    private final Mastership controller;
    private final UnaryOperator<GroupDecision> forStrategy;
    private final Runnable whenOrdered;
    private volatile @Nullable GroupDecision latest;
    private volatile @Nullable Orders orders;
    private volatile boolean isAsked;
    private volatile @Nullable SelfElectedReplica selfElected;
    private volatile List<NodeId> desiredMembers = List.of();

    /**
     * What is wanted of the group.
     *
     * @param options as in {@link GroupDecision}
     * @param era that the group is in
     */
    record Orders(Map<String, String> options, Era era) {
        /** Empty: the one of the node's settings. */
        String strategy() {
            return options.getOrDefault(GroupOptions.STRATEGY, "");
        }
    }

    /**
     * @param whenOrdered called when there are other {@link #orders}
     */
    DecisionWatch(
            Mastership controller, UnaryOperator<GroupDecision> forStrategy, Runnable whenOrdered) {
        this.forStrategy = forStrategy;
        this.controller = controller;
        this.whenOrdered = whenOrdered;
    }

    /** Null before the first. */
    @Nullable Orders orders() {
        return orders;
    }

    /**
     * What the configuration document says of the group, by name; null while the controller has
     * been asked and has not answered.
     */
    @Nullable Map<String, String> options() {
        Orders now = orders;
        if (now != null) {
            return now.options();
        }
        return isAsked ? null : Map.of();
    }

    /** The desired members of a self-electing group; empty while they are unknown. */
    List<NodeId> desiredMembers() {
        return desiredMembers;
    }

    /** Transfers leadership if this replica leads a self-electing group. */
    void handOverSelfElected(@Nullable NodeId to) {
        SelfElectedReplica replica = selfElected;
        if (replica != null) {
            replica.handOver(to);
        }
    }

    private void order(Map<String, String> options, Era era) {
        Orders now = new Orders(options, era);
        if (!now.equals(orders)) {
            orders = now;
            whenOrdered.run();
        }
    }

    /** Null before the first. */
    @Nullable GroupDecision latest() {
        return latest;
    }

    @Override
    public void join(LogEnd end, Consumer<GroupDecision> decisions) {
        isAsked = controller != Mastership.NONE;
        controller.join(
                end,
                decision -> {
                    latest = decision;
                    decisions.accept(forStrategy.apply(decision));
                    order(decision.options(), decision.era());
                });
    }

    @Override
    public void takeOrders(SelfElectedReplica replica) {
        selfElected = replica;
        isAsked = controller != Mastership.NONE;
        controller.takeOrders(
                new SelfElectedReplica() {
                    @Override
                    public Set<NodeId> members() {
                        return replica.members();
                    }

                    @Override
                    public void want(GroupWish wish) {
                        desiredMembers = wish.members();
                        replica.want(wish);
                        order(wish.options(), wish.era());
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
    public boolean isHandingOver() {
        return controller.isHandingOver();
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
}
