package io.waystation.migration.assess;

import io.waystation.client.GroupTopics;
import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;
import io.waystation.management.cluster.Polling;
import io.waystation.management.core.connect.Cluster;
import io.waystation.management.core.state.LocalSettings;
import io.waystation.management.lifecycle.topology.GroupLifecycle;
import io.waystation.management.lifecycle.topology.NodeLifecycle;
import io.waystation.management.lifecycle.topology.TopologyReport;
import io.waystation.migration.remote.Findings;
import io.waystation.spi.GroupName;
import io.waystation.spi.text.Text;
import io.waystation.wire.message.Names;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/**
 * Replaces an empty broker group by one with another name. Stored data carries its group's name, so
 * a group with messages cannot be renamed. Blocks.
 */
public record GroupRename(
        Cluster cluster, GroupLifecycle groups, NodeLifecycle nodes, LocalSettings settings) {
    private static final long UNREGISTER_NS = TimeUnit.SECONDS.toNanos(15);

    /**
     * Renames a group. Returns whether this node must restart first, as it must if no controller
     * manages the group.
     */
    public boolean run(String group, String name) {
        try {
            GroupName _ = new GroupName(name);
        } catch (IllegalArgumentException e) {
            throw new ManagementException(Reason.INVALID, Text.of(e), e).at("name");
        }
        if (name.equals(group)) {
            throw Reason.INVALID
                    .because("MIGRATION_SAME_NAME", "Choose a name that RocketMQ does not use")
                    .at("name");
        }

        TopologyReport topology = nodes.topologyOrNone();
        Optional<TopologyReport.GroupEntry> managed = topology.group(group);
        if (managed.isEmpty()
                && !(topology.groups().isEmpty()
                        && group.equals(settings.inEffect().get("broker.group")))) {
            throw Reason.INVALID
                    .because("MIGRATION_NO_GROUP", "This node knows no broker group {0}", group)
                    .at("group");
        }
        requireEmpty(group);
        if (managed.isEmpty()) {
            settings.change(Map.of("broker.group", name));
            return true;
        }
        if (topology.group(name).isEmpty()) {
            groups.create(name, managed.get().members(), managed.get().strategy(), 0);
        }
        // Forcing the deletion instead could discard a message that has just arrived.
        groups.spreadTopics(name);
        groups.delete(group, false);
        // An assessment follows at once, and reads the brokers from a name server.
        boolean unusedListed =
                Polling.until(
                        () -> cluster.brokerGroups().routes().containsKey(group),
                        isListed -> !isListed,
                        UNREGISTER_NS);
        return false;
    }

    private void requireEmpty(String group) {
        GroupTopics topics = cluster.admin().topicsOf(group);
        List<String> used =
                topics.all().keySet().stream()
                        .filter(topic ->
                                !Names.isSystemTopic(topic)
                                        && (topics.messages(topic) > 0
                                                || topics.waiting(topic) != 0))
                        .sorted()
                        .collect(Collectors.toCollection(ArrayList::new));
        if (cluster.drainStatus(group).hasJmsData()) {
            used.add("JMS");
        }
        if (!used.isEmpty()) {
            throw Reason.INVALID.because(
                    "MIGRATION_GROUP_IN_USE",
                    "Broker group {0} cannot be renamed, because it holds messages: {1}. Delete"
                        + " these; or, in a cluster, create another broker group, spread the topics"
                        + " to it and delete this one, which drains it first",
                    group,
                    Findings.brief(used));
        }
    }
}
