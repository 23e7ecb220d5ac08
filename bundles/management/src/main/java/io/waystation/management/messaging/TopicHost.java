package io.waystation.management.messaging;

import io.waystation.client.Admin;
import io.waystation.client.GroupTopics;

import java.util.List;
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
        return new TreeMap<>(admin.cluster().brokers())
                .values().stream()
                        .map(
                                group ->
                                        group.addresses().containsKey(0L)
                                                ? of(admin, group.brokerName(), topic)
                                                : new TopicHost(
                                                        group.brokerName(), "NO_MASTER", false))
                        .toList();
    }

    private static TopicHost of(Admin admin, String group, String topic) {
        GroupTopics topics = admin.topicsOf(group);
        return new TopicHost(
                group, topics.weakness(), !topic.isEmpty() && topics.find(topic).isPresent());
    }
}
