package io.waystation.management.messaging;

import io.waystation.client.WaystationException;
import io.waystation.internal.call.BrokerCall;
import io.waystation.internal.call.HeadCalls;
import io.waystation.internal.call.None;
import io.waystation.management.Action;
import io.waystation.management.ActionContext;
import io.waystation.management.Change;
import io.waystation.management.Endpoint;
import io.waystation.management.ManagementException.Reason;
import io.waystation.management.Resource;
import io.waystation.management.Role;
import io.waystation.management.core.connect.Cluster;
import io.waystation.wire.ResponseCode;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * Shows the message at which a consumer group stands in each queue, and skips or releases it, on
 * behalf of one user. Thread-safe; calls block.
 */
public final class QueueHeads {
    public static final Action SKIP_MESSAGE = Action.of("SKIP_MESSAGE", Role.OPERATOR).byName();
    public static final Action RELEASE_MESSAGES =
            Action.of("RELEASE_MESSAGES", Role.OPERATOR).byName();

    private final ActionContext context;
    private final Cluster cluster;

    /**
     * The oldest message of a queue that the group subscribes to and has not finished.
     *
     * @param consumer the client id of the member that reads the queue; empty if none does, or if
     *     the members share the queue
     */
    public record QueueHead(
            String topic,
            String brokerGroup,
            int queue,
            long offset,
            long storedAtMs,
            String consumer) {}

    public QueueHeads(ActionContext context, Cluster cluster) {
        this.context = context;
        this.cluster = cluster;
    }

    /** Returns the heads, oldest first. */
    @Endpoint(
            route = "GET /groups/{name}/heads",
            action = "SEE_GROUPS",
            summary = "Lists the next message and the consumer of each queue with a lag")
    public List<QueueHead> list(String group) {
        return context.on(Resource.group(group))
                .read(ConsumerGroups.SEE_GROUPS, () -> heads(group));
    }

    private List<QueueHead> heads(String group) {
        List<QueueHead> all = new ArrayList<>();
        cluster.query(HeadCalls.LIST, new HeadCalls.Reader(group))
                .forEach((brokerGroup, heads) ->
                        heads.positions().forEach(each -> all.add(head(brokerGroup, each))));
        all.sort(Comparator.comparingLong(QueueHead::storedAtMs));
        return all;
    }

    private static QueueHead head(String brokerGroup, HeadCalls.Position at) {
        return new QueueHead(
                at.topic(), brokerGroup, at.queueId(), at.offset(), at.storedAtMs(), at.consumer());
    }

    /**
     * Has the messages of a queue delivered again that POP or gRPC consumers have not acknowledged.
     *
     * @throws ManagementException CONFLICT if there are none
     */
    @Endpoint(
            route = "POST /groups/{name}/release",
            action = "RELEASE_MESSAGES",
            summary = "Delivers a queue's unacknowledged POP and gRPC messages again")
    public void release(String group, String topic, String brokerGroup, int queue) {
        String name = topic + " " + brokerGroup + "/" + queue;
        context.on(Resource.group(group))
                .change(
                        RELEASE_MESSAGES,
                        new Change(group, "", name),
                        () -> {
                            if (!tryChange(
                                    topic,
                                    brokerGroup,
                                    HeadCalls.RELEASE,
                                    new HeadCalls.Release(group, topic, queue))) {
                                throw Reason.CONFLICT.because(
                                        "RELEASE_NONE",
                                        "Nothing was released: no POP or gRPC consumer of group {1}"
                                                + " holds a message of {0}",
                                        name,
                                        group);
                            }
                        });
    }

    /**
     * Moves the head of a queue to the group's dead letters, and has the consumer continue after
     * it.
     *
     * @throws ManagementException CONFLICT if that message is not the head, so a repeat is safe
     */
    @Endpoint(
            route = "POST /groups/{name}/skip",
            action = "SKIP_MESSAGE",
            summary = "Moves the group's next message in a queue to its dead letters")
    public void skip(String group, String topic, String brokerGroup, int queue, long offset) {
        String message = topic + " " + brokerGroup + "/" + queue + "/" + offset;
        context.on(Resource.group(group))
                .change(
                        SKIP_MESSAGE,
                        new Change(group, "", message),
                        () -> {
                            if (!tryChange(
                                    topic,
                                    brokerGroup,
                                    HeadCalls.SKIP,
                                    new HeadCalls.Skip(group, topic, queue, offset))) {
                                throw Reason.CONFLICT.because(
                                        "SKIP_NOT_NEXT",
                                        "Nothing was skipped: {0} is not the next message of group"
                                                + " {1}",
                                        message,
                                        group);
                            }
                        });
    }

    /** Returns false if the master has no message to which the change applies. */
    private <Q extends Record> boolean tryChange(
            String topic, String brokerGroup, BrokerCall<Q, None> call, Q change) {
        context.on(Resource.topic(topic)).require(Topics.SEE_TOPICS);
        try {
            cluster.callMaster(brokerGroup, call, change);
            return true;
        } catch (WaystationException e) {
            if (e.responseCode() == ResponseCode.NO_MESSAGE) {
                return false;
            }
            throw e;
        }
    }
}
