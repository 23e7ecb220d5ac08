package io.waystation.management.topology;

import io.waystation.client.Admin;
import io.waystation.management.connect.Topic;
import io.waystation.management.jms.JmsDestination;
import io.waystation.management.jms.JmsManagement;
import io.waystation.management.messaging.Topics;
import io.waystation.management.topology.TopologyPlan.Kind;
import io.waystation.management.topology.TopologyPlan.Step;
import io.waystation.spi.topology.GroupDefinition;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Adds the cluster's topics to one broker group, without removing them from any other group. Not
 * thread-safe.
 */
final class TopicExpansion {
    private final Topics topics;
    private final List<Step> steps = new ArrayList<>();
    private final List<String> obstacles = new ArrayList<>();

    /**
     * For each topic to add, the broker groups that will host it. An empty set means all groups.
     */
    private final Map<String, Set<String>> targets = new TreeMap<>();

    TopicExpansion(Admin admin, Topics topics, JmsManagement jms, GroupDefinition group) {
        this.topics = topics;
        String name = group.name().value();
        if (group.isDraining()) {
            obstacles.add("Broker group " + name + " is being deleted");
        }
        Set<String> groups = new TreeSet<>(admin.cluster().brokers().keySet());
        groups.add(name);
        Map<String, Map<String, Integer>> permissions = new HashMap<>();
        for (String each : groups) {
            admin.topicsOf(each)
                    .all()
                    .forEach(
                            (topic, config) ->
                                    permissions
                                            .computeIfAbsent(topic, _ -> new TreeMap<>())
                                            .put(each, config.perm()));
        }
        boolean usesJms =
                groups.stream().anyMatch(each -> admin.topicsOf(each).drainStatus().hasJmsData());
        // Skip topics that are linked to a JMS destination, because the JMS bridge reads a topic
        // only in the broker group that stores the JMS data.
        List<String> linked =
                usesJms
                        ? jms.destinations().stream().map(JmsDestination::rocketmqTopic).toList()
                        : List.of();
        // A weaker group gets a topic only if it is named.
        boolean isDefault = admin.topicsOf(name).weakness().isEmpty();
        for (Topic topic : topics.list(false)) {
            Map<String, Integer> places = permissions.getOrDefault(topic.name(), Map.of());
            if (places.containsKey(name)) {
                continue;
            }
            // Skip ordered topics, because adding queues would change which queue each ordering key
            // maps to.
            if (topic.ordered()
                    || linked.contains(topic.name())
                    || Set.copyOf(places.values()).size() != 1) {
                steps.add(Kind.SKIP_TOPIC.with(topic.name()));
            } else {
                Set<String> target = new TreeSet<>(places.keySet());
                target.add(name);
                targets.put(topic.name(), isDefault && target.equals(groups) ? Set.of() : target);
                steps.add(Kind.ADD_TOPIC.with(topic.name(), name));
            }
        }
    }

    TopologyPlan plan() {
        return new TopologyPlan(steps, obstacles);
    }

    TopologyPlan run() {
        TopologyPlan plan = plan().checked();
        targets.forEach(topics::spread);
        return plan;
    }
}
