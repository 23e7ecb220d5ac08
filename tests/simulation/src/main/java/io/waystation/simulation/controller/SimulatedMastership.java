package io.waystation.simulation.controller;

import io.waystation.controller.admin.ConfigurationDocument;
import io.waystation.controller.admin.MastershipAdmin;
import io.waystation.controller.lease.MasterLease.Moment;
import io.waystation.controller.protocol.Message;
import io.waystation.controller.protocol.Message.HeartbeatResponse;
import io.waystation.controller.protocol.NodeMastership;
import io.waystation.controller.protocol.NodePorts;
import io.waystation.internal.mastership.MastershipProvider;
import io.waystation.internal.mastership.NoController;
import io.waystation.internal.mastership.Placement;
import io.waystation.internal.mastership.ReplicaIdentity;
import io.waystation.simulation.env.DriftingClock;
import io.waystation.spi.GroupName;
import io.waystation.spi.NodeId;
import io.waystation.spi.Term;
import io.waystation.spi.env.NodeEnvironment;
import io.waystation.spi.mastership.GroupDecision;
import io.waystation.spi.mastership.LogEnd;
import io.waystation.spi.mastership.Mastership;

import org.jspecify.annotations.Nullable;

import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * The controller client of a simulated node, for one run of the node from its start to its crash or
 * stop. It serves one replica at a time.
 */
public final class SimulatedMastership implements MastershipProvider, NodePorts {
    private final NodeId node;
    private final DriftingClock clock;
    private final SimulatedController controller;
    private final LeaseRule rule;
    private final NodeMastership real;
    private @Nullable Replica replica;

    public SimulatedMastership(
            NodeId node,
            NodeEnvironment environment,
            DriftingClock clock,
            SimulatedController controller,
            LeaseRule rule) {
        this.node = node;
        this.clock = clock;
        this.controller = controller;
        this.rule = rule;
        this.real =
                new NodeMastership(
                        node,
                        controller.members().founders(),
                        controller.times(),
                        environment,
                        this);
        controller.joined(node, this);
    }

    @Override
    public Mastership open(
            GroupName group,
            ReplicaIdentity identity,
            Supplier<LogEnd> logEnd,
            Map<String, String> ownOptions) {
        replica = new Replica(real.open(group, identity, logEnd, ownOptions));
        return replica;
    }

    /** Returns the latest decision that the replica received, or null before the first. */
    public @Nullable GroupDecision latest() {
        return replica == null ? null : replica.latest;
    }

    /**
     * Returns whether the replica has reported to the controller that it has caught up with a
     * master.
     */
    public boolean isVerified() {
        return replica != null && replica.isVerified;
    }

    /**
     * Returns the interface through which an operator on this node reads and changes the cluster
     * configuration.
     */
    public ConfigurationDocument configuration() {
        return real.configuration();
    }

    /** Returns the administrative operations available to an operator on this node. */
    public MastershipAdmin admin() {
        return real.admin();
    }

    /**
     * Returns whether the replica is master and holds a valid lease, according to its own local
     * state.
     */
    public boolean holdsLease() {
        return replica != null && replica.holdsLease();
    }

    void receive(NodeId from, Message.ToNode message) {
        if (message instanceof HeartbeatResponse response) {
            rule.onHeartbeatResponse(from, response, moment());
        }
        real.receive(from, message);
    }

    @Override
    public void send(NodeId to, Message message) {
        controller.send(node, to, message);
    }

    @Override
    public Moment moment() {
        return new Moment(clock.monotonicNs(), clock.bootNs());
    }

    @Override
    public void reportUnavailable(GroupName group) {}

    @Override
    public void watch(Consumer<Placement> placements) {}

    /** Delegates to the real mastership and records the state that the checkers need. */
    private final class Replica extends NoController {
        private final Mastership delegate;
        private @Nullable GroupDecision latest;
        private boolean hasLeft;
        private boolean isVerified;

        Replica(Mastership delegate) {
            this.delegate = delegate;
        }

        boolean holdsLease() {
            return !hasLeft
                    && latest != null
                    && latest.isMaster(node)
                    && leaseUntilNs(latest.term()) != Long.MIN_VALUE;
        }

        @Override
        public void join(LogEnd end, Consumer<GroupDecision> decisions) {
            delegate.join(
                    end,
                    decision -> {
                        latest = decision;
                        decisions.accept(decision);
                    });
        }

        @Override
        public void alterInSync(GroupDecision expected, Set<NodeId> inSync) {
            delegate.alterInSync(expected, inSync);
        }

        @Override
        public long leaseUntilNs(Term term) {
            return rule.untilNs(delegate, term, moment());
        }

        @Override
        public boolean covers(Term term, long position) {
            return delegate.covers(term, position);
        }

        @Override
        public void setVerified(boolean isVerified) {
            this.isVerified = isVerified;
            delegate.setVerified(isVerified);
        }

        @Override
        public void yieldTo(GroupDecision expected, NodeId successor, LogEnd common) {
            delegate.yieldTo(expected, successor, common);
        }

        @Override
        public void leave() {
            hasLeft = true;
            delegate.leave();
        }
    }
}
