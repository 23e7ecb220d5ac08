package io.waystation.management.messaging;

import io.waystation.client.Admin;
import io.waystation.client.GroupTopics;
import io.waystation.client.LossConsent;
import io.waystation.client.WaystationException;
import io.waystation.internal.call.DeletedObject;
import io.waystation.internal.call.DeletionCalls;
import io.waystation.internal.call.None;
import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;
import io.waystation.management.Rejection;
import io.waystation.management.Resource;
import io.waystation.management.core.connect.Cluster;
import io.waystation.management.messaging.TopicMove.Kind;
import io.waystation.spi.text.Text;
import io.waystation.wire.body.QueueData;
import io.waystation.wire.body.TopicConfig;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Assigns topics to a set of broker groups, and removes them from other groups once no message
 * would be lost.
 */
final class TopicAssignment {

    /** RocketMQ's consumers refresh their routes every 30 s, and then rebalance within 20 s. */
    private static final long CONSUMER_MEMORY_MS = TimeUnit.MINUTES.toMillis(1);

    private final Cluster cluster;
    private final Admin admin;
    private final RemovalObstacles obstacles;
    private final Set<String> desired;
    private final boolean isEverywhere;

    /** The weaker groups, unless the operator has named the groups. */
    private final Set<String> avoided;

    private final Map<String, GroupTopics> groups;

    /**
     * Creates an assignment.
     *
     * @param desired the broker groups that are to host the topics; empty for all except the weaker
     *     ones, which then keep the topics that they have
     * @param isVisible whether an obstacle may name a consumer group
     * @throws ManagementException NOT_FOUND if one of the groups does not exist
     * @throws WaystationException if a broker group is unknown, because it may have any topic
     */
    TopicAssignment(Cluster cluster, Set<String> desired, Predicate<Resource> isVisible) {
        this.cluster = cluster;
        admin = cluster.completeAdmin();
        groups = admin.brokerGroups().requireAll();
        obstacles = new RemovalObstacles(cluster, isVisible);
        for (String name : desired) {
            if (!groups.containsKey(name)) {
                throw Rejection.NO_BROKER_GROUP.exception(name);
            }
        }
        isEverywhere = desired.isEmpty();
        this.desired = isEverywhere ? groups.keySet() : desired;
        avoided =
                groups.keySet().stream()
                        .filter(group -> isEverywhere && !topicsOf(group).weakness().isEmpty())
                        .collect(Collectors.toSet());
    }

    /**
     * Plans the moves for all topics that match the filter. Does not check for unconsumed messages.
     */
    List<TopicMove> plan(Predicate<String> filter) {
        Map<String, Map<String, TopicConfig>> placement = new TreeMap<>();
        groups.forEach((group, topics) ->
                topics.all()
                        .forEach((name, settings) ->
                                placement
                                        .computeIfAbsent(name, n -> new TreeMap<>())
                                        .put(group, settings)));
        return placement.entrySet().stream()
                .filter(topic -> filter.test(topic.getKey()))
                .flatMap(topic -> plan(topic.getKey(), topic.getValue()))
                .toList();
    }

    /**
     * Plans the moves for one topic. The {@code obstacle} of a removal describes the messages that
     * must be consumed first.
     */
    List<TopicMove> plan(String topic) {
        Map<String, TopicConfig> placement = placement(topic);
        List<TopicMove> planned = plan(topic, placement).toList();
        requireForgotten(planned, placement);
        return planned.stream()
                .map(move ->
                        move.kind() == Kind.REMOVE
                                ? move.withObstacle(describeUnconsumed(move))
                                : move)
                .toList();
    }

    /**
     * Plans the additions and removals that take a topic from its current broker groups to the
     * desired ones.
     *
     * @param placement the topic's settings in each group that hosts it
     */
    private Stream<TopicMove> plan(String topic, Map<String, TopicConfig> placement) {
        int permissions = model(placement).perm();
        return Stream.concat(
                desired.stream()
                        .filter(group ->
                                placement.containsKey(group)
                                        ? placement.get(group).perm() != permissions
                                        : !avoided.contains(group))
                        .map(group -> new TopicMove(topic, group, Kind.ADD)),
                placement.keySet().stream()
                        .filter(group -> !desired.contains(group))
                        .map(group -> new TopicMove(topic, group, Kind.REMOVE)));
    }

    /**
     * Returns the topic settings to use as the template for other broker groups. It picks those
     * with the most permissions, because writes are disabled in a group from which the topic is
     * being removed.
     */
    private static TopicConfig model(Map<String, TopicConfig> placement) {
        return placement.values().stream()
                .max(Comparator.comparingInt(TopicConfig::perm))
                .orElseThrow();
    }

    private Map<String, TopicConfig> placement(String topic) {
        Map<String, TopicConfig> placement = new TreeMap<>();
        groups.forEach((group, topics) ->
                topics.find(topic).ifPresent(settings -> placement.put(group, settings)));
        if (placement.isEmpty()) {
            throw Rejection.UNKNOWN_TOPIC.exception(topic);
        }
        return placement;
    }

    /**
     * Applies the assignment to one topic. If specific groups were named, the topic's settings are
     * stored explicitly in each of them. As a result, a topic that was auto-created is no longer
     * added to other groups automatically.
     *
     * @return the moves; an incomplete move gives the reason in its {@code obstacle}
     */
    List<TopicMove> apply(String topic) {
        Map<String, TopicConfig> placement = placement(topic);
        List<TopicMove> planned = plan(topic, placement).toList();
        TopicConfig model = model(placement);
        requireForgotten(planned, placement);
        planned.stream()
                .map(TopicMove::group)
                .filter(group -> !placement.containsKey(group))
                .forEach(group -> copyConsumerGroups(topic, placement.keySet(), group));
        Stream<String> put =
                isEverywhere ? planned.stream().map(TopicMove::group) : desired.stream();
        put.forEach(group -> {
            TopicConfig settings = placement.getOrDefault(group, model);
            topicsOf(group).put(permitted(settings, model.perm()));
        });
        return planned.stream()
                .map(move ->
                        move.kind() == Kind.ADD
                                ? move
                                : remove(move, placement.getOrDefault(move.group(), model)))
                .toList();
    }

    private void requireForgotten(List<TopicMove> moves, Map<String, TopicConfig> placement) {
        moves.stream()
                .filter(move -> !placement.containsKey(move.group()))
                .forEach(move -> requireForgotten(move.topic(), move.group()));
    }

    /**
     * Refuses to bring a topic back while consumers may still hold their offsets in its deleted
     * queues. The new queues start at 0, so those consumers would skip messages.
     */
    private void requireForgotten(String topic, String group) {
        long leftMs = deletedAtMs(topic, group) + CONSUMER_MEMORY_MS - System.currentTimeMillis();
        if (leftMs > 0 && leftMs <= 2 * CONSUMER_MEMORY_MS) {
            throw Reason.CONFLICT.because(
                    "TOPIC_JUST_REMOVED",
                    "Topic {0} has just been deleted from broker group {1}, and its consumers would"
                            + " skip messages there. Repeat this in {2} s",
                    topic,
                    group,
                    Math.ceilDiv(leftMs, 1_000));
        }
    }

    /** Returns 0 if the group has no record of a deletion. */
    private long deletedAtMs(String topic, String group) {
        return cluster
                .call(topicsOf(group).master(), DeletionCalls.LIST, None.NONE)
                .objects()
                .stream()
                .filter(each ->
                        each.kind() == DeletedObject.Kind.TOPIC && each.name().equals(topic))
                .mapToLong(DeletedObject::deletedAtMs)
                .max()
                .orElse(0);
    }

    /**
     * Copies the topic's consumer groups to a broker group. Call this before creating the topic
     * there, or the broker would auto-create the consumer groups with default settings.
     */
    private void copyConsumerGroups(String topic, Set<String> from, String to) {
        GroupTopics target = topicsOf(to);
        for (String consumer : admin.consumerGroups(topic)) {
            if (target.consumerGroup(consumer).isEmpty()) {
                from.stream()
                        .flatMap(group -> topicsOf(group).consumerGroup(consumer).stream())
                        .findFirst()
                        .ifPresent(target::put);
            }
        }
    }

    private TopicMove remove(TopicMove move, TopicConfig settings) {
        GroupTopics topics = topicsOf(move.group());
        topics.put(permitted(settings, settings.perm() & ~QueueData.PERM_WRITE));
        Text left = describeUnconsumed(move);
        if (left.isEmpty()) {
            new ReaderHandover(cluster, move.group(), desired).keepReaders(move.topic());
            // The obstacles cover more than the unread messages.
            admin.withConsent(LossConsent.of(true)).topicsOf(move.group()).delete(move.topic());
        }
        return move.withObstacle(left);
    }

    private static TopicConfig permitted(TopicConfig settings, int permissions) {
        return settings.withAccess(permissions, settings.order());
    }

    private Text describeUnconsumed(TopicMove move) {
        return obstacles.describe(topicsOf(move.group()), move.topic());
    }

    private GroupTopics topicsOf(String group) {
        return Objects.requireNonNull(groups.get(group));
    }
}
