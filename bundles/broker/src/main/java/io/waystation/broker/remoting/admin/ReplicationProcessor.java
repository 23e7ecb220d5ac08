package io.waystation.broker.remoting.admin;

import io.waystation.broker.group.command.Refusal;
import io.waystation.broker.group.command.Reply;
import io.waystation.broker.group.lifecycle.GroupStatus;
import io.waystation.broker.group.lifecycle.MasterQueries;
import io.waystation.broker.remoting.BrokerContext;
import io.waystation.broker.remoting.Refusals;
import io.waystation.internal.route.BrokerRoute;
import io.waystation.spi.NodeId;
import io.waystation.spi.env.SerialExecutor;
import io.waystation.wire.RemotingCommand;
import io.waystation.wire.ResponseCode;
import io.waystation.wire.body.ReplicationStatus;
import io.waystation.wire.net.RemotingChannel;

import java.util.Collection;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Reports the group's replication status to admin tools. The replicas' log positions are sampled
 * twice, one second apart, to compute the transfer rates.
 */
public final class ReplicationProcessor {
    private static final long INTERVAL_NS = TimeUnit.SECONDS.toNanos(1);
    private static final long MASTER_ID = 0;

    private final BrokerContext context;
    private final MasterQueries masterQueries;
    private final SerialExecutor timers;

    /**
     * Creates the processor.
     *
     * @param timers the executor that schedules the second sample of the replicas' log positions
     */
    public ReplicationProcessor(
            BrokerContext context, MasterQueries masterQueries, SerialExecutor timers) {
        this.context = context;
        this.masterQueries = masterQueries;
        this.timers = timers;
    }

    public void status(RemotingChannel channel, RemotingCommand request) {
        GroupStatus before = context.replica().status();
        switch (before.role()) {
            case MASTER ->
                    followers(
                            channel,
                            request,
                            earlier ->
                                    timers.schedule(
                                            INTERVAL_NS,
                                            () ->
                                                    followers(
                                                            channel,
                                                            request,
                                                            now ->
                                                                    respond(
                                                                            channel,
                                                                            request,
                                                                            master(
                                                                                    earlier,
                                                                                    now)))));
            case SLAVE ->
                    timers.schedule(
                            INTERVAL_NS,
                            () -> respond(channel, request, slave(before.appendedPosition())));
            default ->
                    channel.respond(
                            request.response(
                                    ResponseCode.SERVICE_NOT_AVAILABLE,
                                    "this broker is not an active replica of its group"));
        }
    }

    private void followers(
            RemotingChannel channel,
            RemotingCommand request,
            Consumer<Map<NodeId, Long>> positions) {
        masterQueries.followers(
                new Reply<>() {
                    @Override
                    public void done(Map<NodeId, Long> result) {
                        positions.accept(result);
                    }

                    @Override
                    public void refused(Refusal refusal) {
                        channel.respond(Refusals.response(request, refusal));
                    }
                });
    }

    private static void respond(RemotingChannel channel, RemotingCommand request, byte[] body) {
        channel.respond(request.response(ResponseCode.SUCCESS).withBody(body));
    }

    private byte[] master(Map<NodeId, Long> earlier, Map<NodeId, Long> now) {
        GroupStatus status = context.replica().status();
        return ReplicationStatus.encodeMaster(
                status.appendedPosition(),
                now.entrySet().stream()
                        .map(follower -> {
                            NodeId node = follower.getKey();
                            long position = follower.getValue();
                            return new ReplicationStatus.Follower(
                                    address(node),
                                    position,
                                    position - earlier.getOrDefault(node, position),
                                    status.inSync().contains(node));
                        })
                        .toList());
    }

    private byte[] slave(long positionBefore) {
        GroupStatus status = context.replica().status();
        return ReplicationStatus.encodeSlave(
                replicas().stream()
                        .filter(replica -> replica.brokerId() == MASTER_ID)
                        .map(BrokerRoute::address)
                        .findFirst()
                        .orElse(""),
                status.appendedPosition(),
                status.committedPosition(),
                Math.max(0, status.appendedPosition() - positionBefore),
                context.view().lastTimeMs());
    }

    /**
     * Returns the broker address of a node's replica, or the node id if it has not published a
     * route yet.
     */
    private String address(NodeId node) {
        return replicas().stream()
                .filter(replica -> replica.node().equals(node))
                .map(BrokerRoute::address)
                .findFirst()
                .orElse(node.value());
    }

    private Collection<BrokerRoute> replicas() {
        return context.routes().replicas(context.setup().group());
    }
}
