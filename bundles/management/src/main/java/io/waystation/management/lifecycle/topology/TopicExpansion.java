package io.waystation.management.lifecycle.topology;

import io.waystation.internal.topology.GroupDefinition;
import io.waystation.management.core.connect.Cluster;
import io.waystation.management.lifecycle.topology.TopologyPlan.Kind;
import io.waystation.management.lifecycle.topology.TopologyPlan.Step;
import io.waystation.management.messaging.Topics;
import io.waystation.management.messaging.jms.JmsManagement;
import io.waystation.spi.text.Text;

import java.util.ArrayList;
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
    private final List<Text> obstacles = new ArrayList<>();

    /**
     * For each topic to add, the broker groups that will host it. An empty set means all groups.
     */
    private final Map<String, Set<String>> targets = new TreeMap<>();

    TopicExpansion(Cluster cluster, Topics topics, JmsManagement jms, GroupDefinition group) {
        this.topics = topics;
        String name = group.name().value();
        if (group.isDraining()) {
            obstacles.add(
                    Text.of("BROKER_GROUP_DRAINING", "Broker group {0} is being deleted", name));
        }
        Set<String> groups = new TreeSet<>(cluster.brokerGroups().requireAll().keySet());
        groups.add(name);
        TopicPlacement placement = TopicPlacement.read(cluster, jms, groups);
        // A weaker group gets a topic only if it is named.
        boolean isDefault = cluster.admin().topicsOf(name).weakness().isEmpty();
        for (String topic : placement.topics().keySet()) {
            Set<String> target = new TreeSet<>(placement.groupsOf(topic));
            if (!target.add(name)) {
                continue;
            }
            if (placement.canSpread(topic)) {
                targets.put(topic, isDefault && target.equals(groups) ? Set.of() : target);
                steps.add(Kind.ADD_TOPIC.with(topic, name));
            } else {
                steps.add(Kind.SKIP_TOPIC.with(topic));
            }
        }
        if (!targets.isEmpty()) {
            steps.add(Kind.MOVE_KEYS.with());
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
