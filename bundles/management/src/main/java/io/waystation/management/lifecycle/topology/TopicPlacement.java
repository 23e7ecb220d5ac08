package io.waystation.management.lifecycle.topology;

import io.waystation.client.Admin;
import io.waystation.client.GroupTopics;
import io.waystation.management.core.connect.Cluster;
import io.waystation.management.core.connect.Topic;
import io.waystation.management.messaging.jms.JmsDestination;
import io.waystation.management.messaging.jms.JmsManagement;
import io.waystation.wire.body.TopicConfig;

import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * The broker groups of every user topic, as their masters reported them. Immutable.
 *
 * @param topics each topic's settings by broker group
 * @param linked the topics that are linked to a JMS destination
 */
record TopicPlacement(Map<String, Map<String, TopicConfig>> topics, Set<String> linked) {
    /** Queries the masters of the given groups, all of which must respond. */
    static TopicPlacement read(Cluster cluster, JmsManagement jms, Set<String> groups) {
        Map<String, Map<String, TopicConfig>> topics = new TreeMap<>();
        for (String group : groups) {
            for (TopicConfig topic : cluster.admin().topicsOf(group).all().values()) {
                if (Topic.isUserTopic(topic.topicName())) {
                    topics.computeIfAbsent(topic.topicName(), _ -> new TreeMap<>())
                            .put(group, topic);
                }
            }
        }
        boolean usesJms = groups.stream().anyMatch(each -> cluster.drainStatus(each).hasJmsData());
        return new TopicPlacement(
                topics,
                usesJms
                        ? jms.destinations().stream()
                                .map(JmsDestination::rocketmqTopic)
                                .collect(Collectors.toSet())
                        : Set.of());
    }

    Set<String> groupsOf(String topic) {
        return settings(topic).keySet();
    }

    /**
     * Returns whether more groups may get a topic. They would move the keys of an ordered topic,
     * and the JMS bridge reads a linked one only in its own group. Differing permissions mean that
     * the topic is being removed from a group.
     */
    boolean canSpread(String topic) {
        return !linked.contains(topic)
                && settings(topic).values().stream().noneMatch(TopicConfig::order)
                && settings(topic).values().stream().map(TopicConfig::perm).distinct().count() == 1;
    }

    /**
     * Stores every topic's settings explicitly, so that new groups do not adopt the automatically
     * created ones. The brokers write nothing for the others.
     */
    void pin(Admin admin) {
        Map<String, GroupTopics> masters = new TreeMap<>();
        for (Map<String, TopicConfig> topic : topics.values()) {
            topic.forEach((group, settings) ->
                    masters.computeIfAbsent(group, admin::topicsOf).put(settings));
        }
    }

    private Map<String, TopicConfig> settings(String topic) {
        return topics.getOrDefault(topic, Map.of());
    }
}
