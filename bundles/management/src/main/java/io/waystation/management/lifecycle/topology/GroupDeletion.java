package io.waystation.management.lifecycle.topology;

import io.waystation.client.WaystationException;
import io.waystation.controller.ControllerState;
import io.waystation.controller.TopologyChange;
import io.waystation.controller.TopologyRules;
import io.waystation.internal.topology.Topology;
import io.waystation.management.ClientErrors;
import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;
import io.waystation.management.core.connect.Cluster;
import io.waystation.management.core.connect.Topic;
import io.waystation.management.core.operation.OperationRunner;
import io.waystation.management.core.operation.OperationType;
import io.waystation.management.lifecycle.topology.TopologyPlan.Kind;
import io.waystation.management.lifecycle.topology.TopologyPlan.Step;
import io.waystation.management.messaging.ReaderHandover;
import io.waystation.management.messaging.Topics;
import io.waystation.spi.GroupName;
import io.waystation.spi.text.Text;
import io.waystation.wire.message.Names;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Deletes a broker group without losing an acknowledged message. The group stops accepting messages
 * before its backlog is counted.
 *
 * <p>Even a forced deletion is rejected if the group reports JMS data, or if the group designated
 * to store JMS data is unreachable. If any other group is unreachable, a forced deletion skips the
 * checks and adds a warning, because a restore or a disaster-recovery mirror may have put JMS data
 * there.
 *
 * @param force whether unconsumed messages may be discarded
 */
record GroupDeletion(
        TopologyAccess access, Cluster cluster, Topics topics, String name, boolean force) {

    /**
     * The backlog is counted twice. During a count, a consumer can send a message back for retry,
     * to a topic that has already been counted.
     */
    private static final int COUNTS = 2;

    TopologyPlan preview() {
        return planIfDeleted().orElseGet(this::plan);
    }

    private TopologyPlan plan() {
        ControllerState state = access.state();
        GroupName group = TopologyAccess.group(state, name).name();
        List<Step> steps = new ArrayList<>(List.of(Kind.DRAIN_GROUP.with(name)));
        List<Text> obstacles = new ArrayList<>();
        TopologyRules.refusal(state, new TopologyChange.SetDraining(group, true))
                .ifPresent(obstacles::add);
        try {
            if (cluster.drainStatus(name).hasJmsData()) {
                obstacles.add(
                        Text.of(
                                "BROKER_GROUP_HAS_JMS",
                                "Broker group {0} stores JMS data. Delete its JMS destinations and"
                                        + " resolve its XA transactions first",
                                name));
            }
            if (obstacles.isEmpty()) {
                inspectTopics(state.topology(), steps, obstacles);
            }
        } catch (WaystationException | ManagementException e) {
            if (force && !group.equals(state.topology().jmsHome())) {
                steps.add(Kind.UNCHECKED.with(name, ClientErrors.text(e)));
            } else {
                obstacles.add(
                        Text.of(
                                "BROKER_GROUP_UNCHECKED",
                                "Cannot check what broker group {0} stores: {1}",
                                name,
                                ClientErrors.text(e)));
            }
        }
        steps.add(Kind.DELETE_GROUP.with(name));
        return new TopologyPlan(steps, obstacles);
    }

    private Set<String> remainingGroups(Topology topology) {
        return topology.groups().values().stream()
                .filter(group -> !group.isDraining())
                .map(group -> group.name().value())
                .filter(group -> !group.equals(name))
                .collect(Collectors.toSet());
    }

    private void inspectTopics(Topology topology, List<Step> steps, List<Text> obstacles) {
        Set<String> others = remainingGroups(topology);
        Set<String> exclusive =
                topics.list(false).stream()
                        .map(Topic::name)
                        .collect(Collectors.toCollection(HashSet::new));
        others.forEach(
                group -> exclusive.removeAll(cluster.admin().topicsOf(group).all().keySet()));
        for (String topic : new TreeSet<>(cluster.admin().topicsOf(name).all().keySet())) {
            if (exclusive.contains(topic) && force) {
                steps.add(Kind.DELETE_TOPIC.with(topic));
            } else if (exclusive.contains(topic)) {
                obstacles.add(
                        Text.of(
                                "BROKER_GROUP_HAS_TOPIC",
                                "Topic {0} exists only in {1}. Spread it to another group or delete"
                                        + " it first",
                                topic,
                                name));
            }
            if (!topic.equals(Names.TRACE_TOPIC) && !topic.endsWith("_" + Names.REPLY_SUFFIX)) {
                Kind kind = force ? Kind.DISCARD : Kind.AWAIT_CONSUMERS;
                topics.previewSpread(topic, others).stream()
                        .filter(move -> move.group().equals(name) && !move.isPossible())
                        .forEach(move -> steps.add(kind.with(topic, move.obstacle())));
            }
        }
    }

    /**
     * Starts the deletion unless it is in progress, and completes it if no backlog remains.
     * Idempotent.
     */
    TopologyPlan run(OperationRunner runner) {
        try {
            TopologyPlan planned = plan().checked();
            access.submitAs(
                    runner,
                    OperationType.GROUP_DELETION,
                    name,
                    new TopologyChange.SetDraining(new GroupName(name), true));
            return complete(planned);
        } catch (ManagementException | WaystationException e) {
            return planIfDeleted().orElseThrow(() -> e);
        }
    }

    /**
     * A script repeats its preview or its request until no backlog remains, and the operation may
     * have been faster.
     */
    private Optional<TopologyPlan> planIfDeleted() {
        return access.state().topology().deletedGroups().stream()
                .filter(group -> group.value().equals(name))
                .findAny()
                .map(_ -> new TopologyPlan(List.of(Kind.DELETE_GROUP.with(name)), List.of()));
    }

    /** Returns why the draining group cannot be deleted yet, or empty if it can. */
    Optional<Text> waitingFor() {
        if (!cluster.drainStatus(name).isDraining()) {
            return Optional.of(
                    Text.of(
                            "DELETION_AWAITS_DRAIN",
                            "Waiting until the group refuses new messages"));
        }
        for (int pass = 0; pass < COUNTS; pass++) {
            List<String> backlog =
                    plan().checked().steps().stream()
                            .filter(step -> step.kind() == Kind.AWAIT_CONSUMERS)
                            .map(step -> step.arguments().getFirst().toString())
                            .toList();
            if (!backlog.isEmpty()) {
                return Optional.of(
                        Text.of(
                                "DELETION_AWAITS_CONSUMERS",
                                "Waiting for the consumers of {0}",
                                String.join(", ", backlog)));
            }
        }
        return Optional.empty();
    }

    /** Keeps the consumer groups that have offsets only here as readers of their topics. */
    void keepReaders() {
        ReaderHandover handover =
                new ReaderHandover(cluster, name, remainingGroups(access.state().topology()));
        cluster.admin().topicsOf(name).all().keySet().stream()
                .filter(Topic::isUserTopic)
                .forEach(handover::keepReaders);
    }

    private TopologyPlan complete(TopologyPlan first) {
        GroupName group = new GroupName(name);
        TopologyPlan planned = first;
        try {
            if (isChecked(planned)) {
                awaitDraining();
                for (int pass = 0; pass < COUNTS; pass++) {
                    planned = recount(group);
                }
            }
            if (isChecked(planned)) {
                keepReaders();
            }
        } catch (WaystationException e) {
            // A forced deletion treats a group that it loses now like one that was already lost.
            planned = plan();
            if (isChecked(planned) || !planned.obstacles().isEmpty()) {
                throw e;
            }
        }
        access.submit(new TopologyChange.DeleteGroup(group));
        return planned;
    }

    private void awaitDraining() {
        TopologyAccess.await(
                () -> cluster.drainStatus(name).isDraining(),
                Text.of(
                        "DRAIN_UNCONFIRMED",
                        "Broker group {0} is marked as draining, but has not confirmed it; try"
                                + " again",
                        name));
    }

    private TopologyPlan recount(GroupName group) {
        TopologyPlan plan = plan();
        if (!plan.obstacles().isEmpty()) {
            access.submit(new TopologyChange.SetDraining(group, false));
        }
        List<Text> backlog =
                steps(plan.checked(), Kind.AWAIT_CONSUMERS).stream()
                        .map(Step::arguments)
                        .map(each ->
                                Text.of(
                                        "TOPIC_UNCONSUMED",
                                        "Topic {0} must be consumed first: {1}.",
                                        each.getFirst(),
                                        each.getLast()))
                        .toList();
        if (!backlog.isEmpty()) {
            throw Reason.CONFLICT.because(
                    "BROKER_GROUP_NOT_EMPTY",
                    "Broker group {0} is draining and accepts no new messages. {1} It is then"
                            + " deleted automatically; resume it to keep it",
                    name,
                    Text.join(" ", backlog));
        }
        return plan;
    }

    private static boolean isChecked(TopologyPlan plan) {
        return steps(plan, Kind.UNCHECKED).isEmpty();
    }

    private static List<Step> steps(TopologyPlan plan, Kind kind) {
        return plan.steps().stream().filter(step -> step.kind() == kind).toList();
    }
}
