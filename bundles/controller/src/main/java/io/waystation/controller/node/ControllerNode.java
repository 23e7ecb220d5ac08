package io.waystation.controller.node;

import io.waystation.controller.ControllerState;
import io.waystation.controller.MasterLease.Moment;
import io.waystation.controller.protocol.Message;
import io.waystation.controller.protocol.MessageCodec;
import io.waystation.controller.protocol.NodeMastership;
import io.waystation.controller.protocol.NodePorts;
import io.waystation.raft.RaftGroups;
import io.waystation.raft.RaftTimes;
import io.waystation.spi.NodeId;
import io.waystation.spi.WaystationException;
import io.waystation.spi.env.NodeEnvironment;
import io.waystation.spi.health.DiskUser;
import io.waystation.spi.transport.ChannelListener;
import io.waystation.spi.transport.NodeChannel;
import io.waystation.spi.transport.NodeTransport;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongSupplier;

/**
 * All of the controller on a node of a cluster: its end of mastership, its voter where it is one,
 * and the channel on which they speak to those of other nodes.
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
    private @Nullable volatile VoterSeat seat;
    private @Nullable volatile NodeChannel channel;

    /**
     * @param bootNs a clock that goes on while the machine is suspended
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
            channel = transport.open(CHANNEL, this);
            seat = new VoterSeat(options, this, environment, groups, raftTimes);
        } catch (RuntimeException e) {
            close();
            throw e;
        }
    }

    boolean isVoting() {
        VoterSeat here = seat;
        return here != null && here.isRunning();
    }

    Optional<ControllerState> appliedState() {
        return Optional.ofNullable(seat).flatMap(VoterSeat::appliedState);
    }

    DiskUser diskUser() {
        return new VoterDiskUser(() -> Optional.ofNullable(seat).flatMap(VoterSeat::running));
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
            take(self, message);
        } else if (open != null) {
            open.send(to, MessageCodec.encode(message));
        }
    }

    private void take(NodeId from, Message message) {
        switch (message) {
            case Message.ToNode toNode -> {
                VoterSeat here = seat;
                if (here != null && toNode instanceof Message.Electorate electorate) {
                    here.noteVoters(from, electorate.voters());
                }
                mastership.receive(from, toNode);
            }
            case Message.ToVoter toVoter -> {
                VoterSeat here = seat;
                if (here != null) {
                    here.receive(from, toVoter);
                }
            }
        }
    }

    /** All of the cluster that are known here, this one among them. */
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
        take(from, message);
    }

    @Override
    public void disconnected(NodeId peer) {
        VoterSeat here = seat;
        if (here != null) {
            here.disconnected(peer);
        }
    }

    @Override
    public void close() {
        NodeChannel open = channel;
        if (open != null) {
            open.close();
        }
        mastership.close();
        VoterSeat here = seat;
        if (here != null) {
            here.close();
        }
    }
}
