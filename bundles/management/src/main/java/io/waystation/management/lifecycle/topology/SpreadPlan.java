package io.waystation.management.lifecycle.topology;

import io.waystation.controller.Configuration;
import io.waystation.controller.ControllerState;
import io.waystation.internal.route.FloatingAddress;
import io.waystation.internal.route.PublishedAddress;
import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;
import io.waystation.management.Rejection;
import io.waystation.management.core.connect.BrokerGroup;
import io.waystation.management.core.connect.Cluster;
import io.waystation.management.lifecycle.topology.TopologyPlan.Kind;
import io.waystation.management.lifecycle.topology.TopologyPlan.Step;
import io.waystation.management.messaging.jms.JmsManagement;
import io.waystation.spi.GroupName;
import io.waystation.spi.replication.GroupOptions;
import io.waystation.spi.text.Text;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Plans three broker groups with masters on different nodes, and the topics that they share. Not
 * thread-safe.
 */
final class SpreadPlan {
    private static final int GROUPS = 3;

    private final TopologyAccess access;
    private final ControllerState state;
    private final List<BrokerGroup> existing;
    private final TopicPlacement placement;

    /** The group whose nodes, strategy and options the new groups get. */
    private final BrokerGroup model;

    /** The members of each new group, the preferred master first. */
    private final Map<String, List<String>> created = new TreeMap<>();

    private final Set<String> targets = new TreeSet<>();

    /**
     * Chooses the groups.
     *
     * @throws ManagementException INVALID if no group is replicated
     */
    SpreadPlan(TopologyAccess access, Cluster cluster, JmsManagement jms) {
        this.access = access;
        state = access.state();
        existing = access.reader().read().groups();
        placement =
                TopicPlacement.read(
                        cluster,
                        jms,
                        existing.stream().map(BrokerGroup::name).collect(Collectors.toSet()));
        List<BrokerGroup> suitable =
                existing.stream()
                        .filter(group -> group.members().size() > 1)
                        .filter(group -> !TopologyAccess.group(state, group.name()).isDraining())
                        .filter(group ->
                                cluster.admin().topicsOf(group.name()).weakness().isEmpty())
                        .toList();
        if (suitable.isEmpty()) {
            throw Reason.INVALID.because(
                    "SPREAD_NO_REPLICAS",
                    "No broker group has several replicas. Add nodes and repair the cluster first");
        }
        model = suitable.getFirst();
        suitable.forEach(group -> targets.add(group.name()));
        List<String> masters = new ArrayList<>(suitable.stream().map(BrokerGroup::master).toList());
        while (targets.size() < Math.min(GROUPS, model.members().size())) {
            List<String> members =
                    model.members().stream()
                            .sorted(
                                    Comparator.comparingInt(
                                            node -> Collections.frequency(masters, node)))
                            .toList();
            String name = GroupPlacement.freeName(state, created.keySet());
            created.put(name, members);
            targets.add(name);
            masters.add(members.getFirst());
        }
    }

    TopicPlacement placement() {
        return placement;
    }

    Set<String> targets() {
        return targets;
    }

    Set<String> newGroups() {
        return created.keySet();
    }

    /** Returns the topics that can be selected, and lack one of the groups. */
    List<String> candidates() {
        return placement.topics().keySet().stream()
                .filter(topic -> placement.canSpread(topic) && !missing(topic).isEmpty())
                .toList();
    }

    /** Returns the groups of a selected topic afterwards. */
    Set<String> groupsOf(String topic) {
        Set<String> groups = new TreeSet<>(targets);
        groups.addAll(placement.groupsOf(topic));
        return groups;
    }

    private List<String> missing(String topic) {
        return targets.stream()
                .filter(group -> !placement.groupsOf(topic).contains(group))
                .toList();
    }

    /**
     * Plans a new group on the controller's current state, which has the ports of those before it.
     */
    PlannedChange creation(String group) {
        Map<String, String> options =
                new TreeMap<>(state.configuration().groupOptions(new GroupName(model.name())));
        options.keySet()
                .removeAll(
                        Set.of(
                                Configuration.MEMBERS,
                                GroupOptions.STRATEGY,
                                FloatingAddress.OPTION,
                                PublishedAddress.OPTION,
                                PublishedAddress.EXTERNAL_OPTION));
        return new GroupPlacement(access, access.state())
                .create(
                        group,
                        Objects.requireNonNull(created.get(group)),
                        model.strategy(),
                        0,
                        options);
    }

    /**
     * Returns the steps for a selection of topics.
     *
     * @throws ManagementException NOT_FOUND if one does not exist
     */
    TopologyPlan describe(Set<String> topics, boolean isBalanced) {
        List<Step> steps = new ArrayList<>();
        Set<Text> obstacles = new TreeSet<>(Comparator.comparing(Text::toString));
        created.forEach((group, members) -> {
            steps.add(Kind.COPY_GROUP.with(group, String.join("+", members), model.name()));
            obstacles.addAll(creation(group).plan().obstacles());
        });
        for (String topic : new TreeSet<>(topics)) {
            if (placement.groupsOf(topic).isEmpty()) {
                throw Rejection.NO_TOPIC.exception(topic);
            }
            if (!placement.canSpread(topic)) {
                obstacles.add(
                        Text.of(
                                "SPREAD_TOPIC_FIXED",
                                "Topic {0} must stay on its groups: it is ordered or linked to JMS,"
                                        + " or its permissions differ between groups",
                                topic));
            } else if (!missing(topic).isEmpty()) {
                steps.add(Kind.ADD_TOPIC.with(topic, String.join(", ", missing(topic))));
            }
        }
        if (steps.stream().anyMatch(step -> step.kind() == Kind.ADD_TOPIC)) {
            steps.add(Kind.MOVE_KEYS.with());
        }
        if (!steps.isEmpty()) {
            steps.add(Kind.KEEP_TOPICS.with());
        }
        if (!created.isEmpty() || !isBalanced) {
            steps.add(Kind.BALANCE_MASTERS.with());
        }
        return new TopologyPlan(steps, List.copyOf(obstacles));
    }
}
