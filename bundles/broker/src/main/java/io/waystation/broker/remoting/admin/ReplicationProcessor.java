package io.waystation.broker.remoting.admin;

import io.waystation.broker.group.GroupStatus;
import io.waystation.broker.group.Refusal;
import io.waystation.broker.group.Reply;
import io.waystation.broker.remoting.BrokerContext;
import io.waystation.broker.remoting.Refusals;
import io.waystation.spi.NodeId;
import io.waystation.spi.env.SerialExecutor;
import io.waystation.spi.route.BrokerRoute;
import io.waystation.wire.RemotingCommand;
import io.waystation.wire.ResponseCode;
import io.waystation.wire.body.ReplicationStatus;
import io.waystation.wire.net.RemotingChannel;

import java.util.Collection;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Shows tools how the replicas of the group follow their master. Looks twice, a second apart: that
 * is where the rates come from.
 */
public final class ReplicationProcessor {
    private static final long INTERVAL_NS = TimeUnit.SECONDS.toNanos(1);
    private static final long MASTER_ID = 0;

    private final BrokerContext context;
    private final SerialExecutor timers;

    /**
     * @param timers on which the second look is taken
     */
    public ReplicationProcessor(BrokerContext context, SerialExecutor timers) {
        this.context = context;
        this.timers = timers;
    }

    public void status(RemotingChannel channel, RemotingCommand request) {
        GroupStatus before = context.engine().status();
        switch (before.role()) {
            case MASTER ->
                    followers(
                            channel,
                            request,
                            then ->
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
                                                                            master(then, now)))));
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
        context.engine()
                .followers(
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

    private byte[] master(Map<NodeId, Long> then, Map<NodeId, Long> now) {
        GroupStatus status = context.engine().status();
        return ReplicationStatus.encodeMaster(
                status.appendedPosition(),
                now.entrySet().stream()
                        .map(
                                follower -> {
                                    NodeId node = follower.getKey();
                                    long position = follower.getValue();
                                    return new ReplicationStatus.Follower(
                                            address(node),
                                            position,
                                            position - then.getOrDefault(node, position),
                                            status.inSync().contains(node));
                                })
                        .toList());
    }

    private byte[] slave(long positionBefore) {
        GroupStatus status = context.engine().status();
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

    /** The node's name while its broker has not said where it is. */
    private String address(NodeId node) {
        return replicas().stream()
                .filter(replica -> replica.node().equals(node))
                .map(BrokerRoute::address)
                .findFirst()
                .orElse(node.value());
    }

    private Collection<BrokerRoute> replicas() {
        return context.routes().replicas(context.engine().setup().group());
    }
}
