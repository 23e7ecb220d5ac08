package io.waystation.management.messaging;

import io.waystation.client.Admin;
import io.waystation.client.GroupTopics;
import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;
import io.waystation.management.messaging.TopicMove.Kind;
import io.waystation.wire.body.QueueData;
import io.waystation.wire.body.TopicConfig;
import io.waystation.wire.message.Names;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Brings topics to the broker groups in which they shall be, and takes them from the others when
 * nobody loses a message by that.
 */
final class TopicSpread {

    private final Admin admin;
    private final Set<String> wanted;
    private final boolean isEverywhere;

    /** By name; where they have no master nothing can be said or done. */
    private final Map<String, GroupTopics> groups = new TreeMap<>();

    /**
     * @param wanted groups in which topics shall be; empty: all
     * @throws ManagementException NOT_FOUND when there is no such group
     */
    TopicSpread(Admin admin, Set<String> wanted) {
        this.admin = admin;
        admin.cluster().brokers().keySet().forEach(name -> groups.put(name, admin.topicsOf(name)));
        for (String name : wanted) {
            if (!groups.containsKey(name)) {
                throw new ManagementException(Reason.NOT_FOUND, "There is no broker group " + name);
            }
        }
        isEverywhere = wanted.isEmpty();
        this.wanted = isEverywhere ? groups.keySet() : wanted;
    }

    /** What it takes for many topics; what is left of them to be consumed is not looked at. */
    List<TopicMove> plan(Predicate<String> which) {
        Map<String, Map<String, TopicConfig>> places = new TreeMap<>();
        groups.forEach(
                (group, topics) ->
                        topics.all()
                                .forEach(
                                        (name, settings) ->
                                                places.computeIfAbsent(name, n -> new TreeMap<>())
                                                        .put(group, settings)));
        return places.entrySet().stream()
                .filter(topic -> which.test(topic.getKey()))
                .flatMap(topic -> plan(topic.getKey(), topic.getValue()))
                .toList();
    }

    /** What it takes for one topic, and what is left to be consumed before it can go. */
    List<TopicMove> plan(String topic) {
        return plan(topic, places(topic))
                .map(move -> move.kind() == Kind.REMOVE ? move.unless(left(move)) : move)
                .toList();
    }

    /**
     * @param places settings of the topic in the groups that have it
     */
    private Stream<TopicMove> plan(String topic, Map<String, TopicConfig> places) {
        int permissions = model(places).perm();
        return Stream.concat(
                wanted.stream()
                        .filter(
                                group ->
                                        !places.containsKey(group)
                                                || places.get(group).perm() != permissions)
                        .map(group -> new TopicMove(topic, group, Kind.ADD)),
                places.keySet().stream()
                        .filter(group -> !wanted.contains(group))
                        .map(group -> new TopicMove(topic, group, Kind.REMOVE)));
    }

    /** Where a topic is on its way out nothing may be written: others say what is meant. */
    private static TopicConfig model(Map<String, TopicConfig> places) {
        return places.values().stream()
                .max(Comparator.comparingInt(TopicConfig::perm))
                .orElseThrow();
    }

    private Map<String, TopicConfig> places(String topic) {
        Map<String, TopicConfig> places = new TreeMap<>();
        groups.forEach(
                (group, topics) ->
                        topics.find(topic).ifPresent(settings -> places.put(group, settings)));
        if (places.isEmpty()) {
            throw new ManagementException(Reason.NOT_FOUND, "There is no topic " + topic);
        }
        return places;
    }

    /**
     * Does it for one topic. Where that names groups, an operator has put it there: one that was
     * made by a first send does not come to others by itself any more.
     *
     * @return what was done, and with an obstacle what was not
     */
    List<TopicMove> carryOut(String topic) {
        Map<String, TopicConfig> places = places(topic);
        List<TopicMove> planned = plan(topic, places).toList();
        TopicConfig model = model(places);
        planned.stream()
                .map(TopicMove::group)
                .filter(group -> !places.containsKey(group))
                .forEach(group -> bringConsumers(topic, places.keySet(), group));
        Stream<String> put =
                isEverywhere ? planned.stream().map(TopicMove::group) : wanted.stream();
        put.forEach(
                group -> {
                    TopicConfig settings = places.getOrDefault(group, model);
                    topicsOf(group).put(permitted(settings, model.perm()));
                });
        return planned.stream()
                .map(
                        move ->
                                move.kind() == Kind.ADD
                                        ? move
                                        : remove(move, places.getOrDefault(move.group(), model)))
                .toList();
    }

    /** Before the topic: whoever comes for it and is not known gets the settings of all others. */
    private void bringConsumers(String topic, Set<String> from, String to) {
        GroupTopics there = topicsOf(to);
        for (String consumer : admin.consumerGroups(topic)) {
            if (there.consumerGroup(consumer).isEmpty()) {
                from.stream()
                        .flatMap(group -> topicsOf(group).consumerGroup(consumer).stream())
                        .findFirst()
                        .ifPresent(there::put);
            }
        }
    }

    private TopicMove remove(TopicMove move, TopicConfig settings) {
        GroupTopics topics = topicsOf(move.group());
        topics.put(permitted(settings, settings.perm() & ~QueueData.PERM_WRITE));
        String left = left(move);
        if (left.isEmpty()) {
            topics.delete(move.topic());
        }
        return move.unless(left);
    }

    private static TopicConfig permitted(TopicConfig settings, int permissions) {
        TopicConfig copy =
                new TopicConfig(
                        settings.topicName(),
                        settings.readQueueNums(),
                        settings.writeQueueNums(),
                        permissions,
                        settings.order());
        for (Map.Entry<String, String> attribute : settings.attributes().entrySet()) {
            copy = copy.with(attribute.getKey(), attribute.getValue());
        }
        return copy;
    }

    /** What would be lost if the topic went now, for people; empty: nothing. */
    private String left(TopicMove move) {
        GroupTopics topics = topicsOf(move.group());
        String topic = move.topic();
        // First, since what waits comes to the topic, and what is there may come again.
        long waiting = topics.waiting(topic);
        if (waiting != 0) {
            return (waiting < 0 ? "perhaps some" : waiting) + " scheduled or half messages";
        }
        Set<String> consumers = admin.consumerGroups(topic);
        long unread = consumers.isEmpty() ? topics.messages(topic) : 0;
        List<String> left = new ArrayList<>();
        if (unread > 0) {
            left.add(unread + " messages that no consumer group has asked for");
        }
        for (String consumer : consumers) {
            long own = topics.backlog(consumer, topic);
            long again = topics.backlog(consumer, Names.retryTopic(consumer) + "_" + topic);
            if (own + again > 0) {
                left.add(own + again + " messages for " + consumer);
            }
        }
        return String.join(", ", left);
    }

    private GroupTopics topicsOf(String group) {
        return Objects.requireNonNull(groups.get(group));
    }
}
