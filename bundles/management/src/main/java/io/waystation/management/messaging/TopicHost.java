package io.waystation.management.messaging;

import io.waystation.client.Admin;
import io.waystation.client.GroupOutcomes;
import io.waystation.client.GroupTopics;
import io.waystation.management.core.connect.Omissions;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * A broker group that hosts a topic, or could.
 *
 * @param weakness why new topics leave the group out by default: {@code ONE_COPY}, {@code ASYNC} or
 *     {@code NO_MASTER}; empty if they do not
 * @param hasTopic whether the group's master reports the topic
 */
public record TopicHost(String group, String weakness, boolean hasTopic) {
    static List<TopicHost> list(Admin admin, String topic) {
        GroupOutcomes<TopicHost> outcomes = admin.brokerGroups().callAll(group -> of(group, topic));
        Map<String, TopicHost> hosts = new TreeMap<>(outcomes.responses());
        for (String group : outcomes.failures().keySet()) {
            hosts.put(group, new TopicHost(group, "NO_MASTER", false));
            Omissions.add(group);
        }
        return List.copyOf(hosts.values());
    }

    private static TopicHost of(GroupTopics group, String topic) {
        return new TopicHost(
                group.name(), group.weakness(), !topic.isEmpty() && group.find(topic).isPresent());
    }
}
