package io.waystation.controller.node;

import io.waystation.controller.ControllerState;
import io.waystation.controller.lease.MasterLease.Moment;
import io.waystation.controller.protocol.Message;
import io.waystation.controller.protocol.MessageCodec;
import io.waystation.controller.protocol.NodeMastership;
import io.waystation.controller.protocol.NodePorts;
import io.waystation.internal.health.DiskUser;
import io.waystation.internal.transport.ChannelListener;
import io.waystation.internal.transport.NodeChannel;
import io.waystation.internal.transport.NodeTransport;
import io.waystation.raft.RaftGroups;
import io.waystation.raft.RaftTimes;
import io.waystation.spi.NodeId;
import io.waystation.spi.WaystationException;
import io.waystation.spi.env.NodeEnvironment;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongSupplier;

/**
 * Wires the controller's parts on a cluster node: the mastership client for its replicas, its voter
 * if it has one, and the channel to the other nodes.
 */
final class ControllerNode implements NodePorts, ChannelListener, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ControllerNode.class);
    private static final String CHANNEL = "mastership";

    private final NodeId self;
    private final NodeEnvironment environment;
    private final LongSupplier bootNs;
    private final NodeMastership mastership;
    private final NodeTransport transport;
    private final VoterHealth health;
    private @Nullable volatile VoterLifecycle voterLifecycle;
    private @Nullable volatile NodeChannel channel;

    /**
     * Opens the channel and starts the mastership client and the voter.
     *
     * @param bootNs a clock that keeps running while the machine is suspended
     */
    ControllerNode(
            ControllerOptions options,
            NodeTransport transport,
            RaftGroups groups,
            RaftTimes raftTimes,
            NodeEnvironment environment,
            LongSupplier bootNs) {
        this.self = options.self();
        this.transport = transport;
        this.environment = environment;
        this.bootNs = bootNs;
        health = new VoterHealth(environment.clock());
        List<NodeId> voters = options.voters().voters();
        mastership = new NodeMastership(self, voters, options.voters().times(), environment, this);
        try {
            channel = transport.openConfidential(CHANNEL, this);
            voterLifecycle = new VoterLifecycle(options, this, environment, groups, raftTimes);
        } catch (RuntimeException e) {
            close();
            throw e;
        }
    }

    boolean isVoting() {
        VoterLifecycle lifecycle = voterLifecycle;
        return lifecycle != null && lifecycle.isRunning();
    }

    Optional<ControllerState> appliedState() {
        return Optional.ofNullable(voterLifecycle).flatMap(VoterLifecycle::appliedState);
    }

    DiskUser diskUser() {
        return new VoterDiskUser(
                () -> Optional.ofNullable(voterLifecycle).flatMap(VoterLifecycle::running));
    }

    VoterHealth health() {
        return health;
    }

    NodeTransport transport() {
        return transport;
    }

    NodeMastership mastership() {
        return mastership;
    }

    @Override
    public void send(NodeId to, Message message) {
        NodeChannel open = channel;
        if (to.equals(self)) {
            dispatch(self, message);
        } else if (open != null) {
            open.send(to, MessageCodec.encode(message));
        }
    }

    private void dispatch(NodeId from, Message message) {
        switch (message) {
            case Message.ToNode toNode -> {
                VoterLifecycle lifecycle = voterLifecycle;
                if (lifecycle != null && toNode instanceof Message.VoterSetUpdate update) {
                    lifecycle.onVoterSetUpdate(from, update.voters());
                }
                mastership.receive(from, toNode);
            }
            case Message.ToVoter toVoter -> {
                VoterLifecycle lifecycle = voterLifecycle;
                if (lifecycle != null) {
                    lifecycle.receive(from, toVoter);
                }
            }
        }
    }

    /** Returns all known cluster nodes, including this one. */
    Set<NodeId> nodes() {
        return transport.nodes();
    }

    @Override
    public Moment moment() {
        return new Moment(environment.clock().monotonicNs(), bootNs.getAsLong());
    }

    @Override
    public void received(NodeId from, ByteBuffer bytes) {
        Message message;
        try {
            message = MessageCodec.decode(bytes);
        } catch (WaystationException e) {
            LOG.warn("Failed to decode a message from node {}: {}", from, e.getMessage());
            return;
        }
        dispatch(from, message);
    }

    @Override
    public void disconnected(NodeId peer) {
        VoterLifecycle lifecycle = voterLifecycle;
        if (lifecycle != null) {
            lifecycle.disconnected(peer);
        }
    }

    @Override
    public void close() {
        NodeChannel open = channel;
        if (open != null) {
            open.close();
        }
        mastership.close();
        VoterLifecycle lifecycle = voterLifecycle;
        if (lifecycle != null) {
            lifecycle.close();
        }
    }
}
