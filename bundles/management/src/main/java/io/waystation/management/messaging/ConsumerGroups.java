package io.waystation.management.messaging;

import io.waystation.client.Admin;
import io.waystation.client.Puller;
import io.waystation.management.Action;
import io.waystation.management.ActionContext;
import io.waystation.management.Change;
import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;
import io.waystation.management.Role;
import io.waystation.management.connect.Cluster;
import io.waystation.management.connect.ConsumerGroup;
import io.waystation.management.connect.Load;
import io.waystation.wire.body.ClientConnection;
import io.waystation.wire.body.MessageQueue;
import io.waystation.wire.body.SubscriptionGroupConfig;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;

/** Consumer groups of the cluster, for one operator. Any thread. */
public final class ConsumerGroups {

    public static final Action SEE_GROUPS = Action.of("SEE_GROUPS", Role.VIEWER);
    public static final Action CREATE_GROUP = Action.of("CREATE_GROUP", Role.OPERATOR);
    public static final Action DELETE_GROUP = Action.of("DELETE_GROUP", Role.OPERATOR);
    public static final Action RESET_OFFSETS =
            Action.of("RESET_OFFSETS", Role.OPERATOR).previewedBy(Role.OPERATOR);

    private final ActionContext context;
    private final Cluster cluster;

    public ConsumerGroups(ActionContext context, Cluster cluster) {
        this.context = context;
        this.cluster = cluster;
    }

    /** By name. */
    public List<ConsumerGroup> list() {
        return context.read(SEE_GROUPS, cluster::groups);
    }

    /** How many messages some groups have still to consume, and how many they do. */
    public Map<String, Load> loads(Collection<String> names) {
        return context.read(SEE_GROUPS, () -> cluster.loads(names, Admin::groupCount));
    }

    private boolean isThere(String name) {
        return cluster.groups().stream().anyMatch(group -> group.name().equals(name));
    }

    /** How far it is in each queue, by topic. */
    public List<QueueProgress> progress(String group) {
        return context.read(
                SEE_GROUPS,
                () -> {
                    List<QueueProgress> queues = new ArrayList<>();
                    cluster.admin()
                            .progress(group)
                            .forEach(
                                    (queue, offset) ->
                                            queues.add(
                                                    new QueueProgress(
                                                            queue.topic(),
                                                            queue.brokerName(),
                                                            queue.queueId(),
                                                            offset.consumerOffset(),
                                                            offset.brokerOffset())));
                    return queues;
                });
    }

    /** Its members that are connected: client id and address of each. */
    public List<String> members(String group) {
        return context.read(
                SEE_GROUPS,
                () ->
                        cluster.admin().members(group).stream()
                                .map(ConsumerGroups::describe)
                                .toList());
    }

    private static String describe(ClientConnection member) {
        return member.clientId() + " (" + member.clientAddress() + ")";
    }

    /** Makes a group on every broker group. */
    public void create(String group, int retriesMax) {
        context.change(
                CREATE_GROUP,
                new Change(group, "", "retriesMax=" + retriesMax),
                () -> {
                    if (retriesMax < 0) {
                        throw new ManagementException(
                                Reason.INVALID, "The number of retries is negative");
                    }
                    if (isThere(group)) {
                        throw new ManagementException(
                                Reason.CONFLICT, "There is a group " + group + " already");
                    }
                    cluster.admin().putGroup(new SubscriptionGroupConfig(group, retriesMax));
                });
    }

    /** Deletes a group with its offsets. */
    public void delete(String group) {
        context.change(
                DELETE_GROUP,
                new Change(group, "", ""),
                () -> {
                    if (!isThere(group)) {
                        throw new ManagementException(
                                Reason.NOT_FOUND, "There is no group " + group);
                    }
                    cluster.admin().deleteGroup(group);
                });
    }

    /** What a reset would do; changes nothing. */
    public List<OffsetMove> previewReset(String group, String topic, ResetTarget target) {
        return context.preview(
                RESET_OFFSETS,
                () -> {
                    Puller puller = cluster.client().puller(group);
                    List<OffsetMove> moves = new ArrayList<>();
                    for (MessageQueue queue : puller.queues(topic)) {
                        moves.add(
                                new OffsetMove(
                                        topic,
                                        queue.brokerName(),
                                        queue.queueId(),
                                        puller.committed(queue).orElse(-1),
                                        offset(puller, queue, target)));
                    }
                    return moves;
                });
    }

    private static long offset(Puller puller, MessageQueue queue, ResetTarget target) {
        return switch (target.kind()) {
            case START -> puller.minOffset(queue);
            case END -> puller.maxOffset(queue);
            case TIME -> puller.offsetAt(queue, target.timeMs());
        };
    }

    /**
     * Does what a preview has shown, and exactly that.
     *
     * @throws ManagementException CONFLICT when members are connected, or when the group is no
     *     longer where the preview found it
     */
    public void reset(String group, List<OffsetMove> moves) {
        context.change(
                RESET_OFFSETS,
                new Change(group, "", moves.toString()),
                () -> {
                    if (!cluster.admin().members(group).isEmpty()) {
                        throw new ManagementException(
                                Reason.CONFLICT, "Members are connected: stop them first");
                    }
                    Puller puller = cluster.client().puller(group);
                    for (OffsetMove move : moves) {
                        if (puller.committed(queue(move)).orElse(-1) != move.from()) {
                            throw new ManagementException(
                                    Reason.CONFLICT, "The group has moved meanwhile: look again");
                        }
                    }
                    moves.forEach(move -> puller.commit(queue(move), move.to()));
                });
    }

    private static MessageQueue queue(OffsetMove move) {
        return new MessageQueue(move.topic(), move.brokerGroup(), move.queue());
    }
}
