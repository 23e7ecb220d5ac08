package io.waystation.management.cluster;

import io.waystation.controller.Configuration;
import io.waystation.controller.ControllerView;
import io.waystation.controller.Election;
import io.waystation.management.Action;
import io.waystation.management.ActionContext;
import io.waystation.management.Change;
import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;
import io.waystation.management.Role;
import io.waystation.management.cluster.Node.State;
import io.waystation.management.config.ClusterConfiguration;
import io.waystation.management.connect.BrokerGroup;
import io.waystation.management.connect.GroupReader;
import io.waystation.management.connect.Replica;
import io.waystation.spi.NodeId;
import io.waystation.spi.topology.NodeInfo;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Nodes of the cluster, for one operator. Any thread. */
public final class Nodes {

    public static final Action SEE_NODES = Action.of("SEE_NODES", Role.VIEWER);

    public static final Action DRAIN_NODE =
            Action.of("DRAIN_NODE", Role.OPERATOR).previewedBy(Role.VIEWER);
    public static final Action UNDRAIN_NODE = Action.of("UNDRAIN_NODE", Role.OPERATOR);
    public static final Action RESTART_NODE =
            Action.of("RESTART_NODE", Role.OPERATOR).previewedBy(Role.VIEWER);

    private static final String BROKER = "broker";

    /** More than the controller takes for two tries at each group. */
    private static final long DRAIN_NS_MAX = TimeUnit.SECONDS.toNanos(10);

    private final ActionContext context;
    private final GroupReader reader;
    private final BrokerGroups groups;
    private final ClusterConfiguration configuration;
    private final RestartCoordinator restarts;
    private final Self self;

    /**
     * The node that this runs on.
     *
     * @param cluster all nodes that are known now, each with its address
     */
    public record Self(
            String id,
            String zone,
            List<String> roles,
            String version,
            Supplier<Map<String, String>> cluster) {

        /** Address by id; the one of a node that is alone is empty. */
        public Map<String, String> addresses() {
            return cluster.get();
        }

        /** Whether it belongs to no cluster. */
        public boolean isAlone() {
            return addresses().values().stream().allMatch(String::isEmpty);
        }
    }

    public Nodes(
            ActionContext context,
            GroupReader reader,
            BrokerGroups groups,
            ClusterConfiguration configuration,
            RestartCoordinator restarts,
            Self self) {
        this.context = context;
        this.reader = reader;
        this.groups = groups;
        this.configuration = configuration;
        this.restarts = restarts;
        this.self = self;
    }

    /** By name. */
    public List<Node> list() {
        return context.read(
                SEE_NODES,
                () -> {
                    GroupReader.Reading reading = reader.read();
                    return self.addresses().entrySet().stream()
                            .map(node -> node(node.getKey(), node.getValue(), reading))
                            .toList();
                });
    }

    /**
     * Hands over every group of which a node is master, one after the other, each to a replica that
     * is in sync. It can be elected again afterwards.
     *
     * @param progress hears of each before the next one begins; of one that was not handed over
     *     with the obstacle
     * @throws ManagementException NOT_FOUND when there is no such node
     */
    public void handOver(String node, Consumer<HandOver> progress) {
        check(node);
        groups.list().stream()
                .filter(group -> group.master().equals(node))
                .map(group -> handOver(group, node))
                .forEach(progress);
    }

    /** The hand-overs that would spread masters over the nodes; none when they are. */
    public List<HandOver> previewBalance() {
        return MasterBalance.plan(groups.list());
    }

    /**
     * Spreads masters over the nodes, one hand-over after the other.
     *
     * @param progress as that of {@link #handOver}
     */
    public void balance(Consumer<HandOver> progress) {
        previewBalance().stream()
                .map(planned -> carryOut(planned, Election.Cause.BALANCED))
                .forEach(progress);
    }

    private HandOver handOver(BrokerGroup group, String node) {
        return group.members().stream()
                .map(member -> HandOver.of(group, member))
                .filter(HandOver::isPossible)
                .findFirst()
                .map(planned -> carryOut(planned, Election.Cause.HANDED_OVER))
                .orElseGet(
                        () -> new HandOver(group.name(), node, "", "no other replica is in sync"));
    }

    private HandOver carryOut(HandOver planned, Election.Cause cause) {
        try {
            BrokerGroup unused = groups.handOver(planned.group(), planned.to(), cause);
            return planned;
        } catch (ManagementException e) {
            if (e.reason() == Reason.NOT_ALLOWED || e.reason() == Reason.NOT_SIGNED_IN) {
                throw e;
            }
            return new HandOver(planned.group(), planned.from(), planned.to(), e.getMessage());
        }
    }

    private void check(String node) {
        if (!self.addresses().containsKey(node)) {
            throw new ManagementException(Reason.NOT_FOUND, "There is no node " + node);
        }
    }

    /**
     * What draining a node would do: the groups that it would hand over, and what stands in the way
     * of it.
     *
     * @throws ManagementException NOT_FOUND when there is no such node
     */
    public List<HandOver> previewDrain(String node) {
        check(node);
        return context.preview(DRAIN_NODE, () -> Drain.plan(reader.read().groups(), node));
    }

    /**
     * Keeps a node from being master of anything until {@link #undrain}, through restarts of
     * whatever node: the controller has it hand over what it is master of. Waits until it has, some
     * seconds at most; the controller goes on after that.
     *
     * @return the groups that it was master of; those of which it still is with an obstacle
     * @throws ManagementException NOT_FOUND when there is no such node, INVALID when a group would
     *     have nobody else, CONFLICT when the configuration document was changed meanwhile
     */
    public List<HandOver> drain(String node) {
        check(node);
        return context.apply(
                DRAIN_NODE,
                new Change(node, "", "drained"),
                () -> {
                    GroupReader.Reading reading = reader.read();
                    List<HandOver> planned = Drain.plan(reading.groups(), node);
                    planned.forEach(HandOver::check);
                    configuration.changeFor(
                            reading, Configuration.drainedKey(node), Optional.of("true"));
                    return awaitDrained(planned, node);
                });
    }

    /**
     * Lets a node be master again; it becomes it by election or hand-over.
     *
     * @throws ManagementException NOT_FOUND when there is no such node, CONFLICT when the
     *     configuration document was changed meanwhile
     */
    public void undrain(String node) {
        check(node);
        context.change(
                UNDRAIN_NODE,
                new Change(node, "drained", ""),
                () ->
                        configuration.changeFor(
                                reader.read(), Configuration.drainedKey(node), Optional.empty()));
    }

    /**
     * What a restart of a node would mean for each broker group of which it has a replica.
     *
     * @throws ManagementException NOT_FOUND when there is no such node, FAILED when that is not
     *     known now
     */
    public List<RestartEffect> previewRestart(String node) {
        check(node);
        return context.preview(RESTART_NODE, () -> RestartEffect.of(reader.read(), node));
    }

    /**
     * Has a node restart within a second: it hands over what it is master of, stops, and comes back
     * by itself.
     *
     * @throws ManagementException NOT_FOUND when there is no such node, FAILED when it cannot be
     *     reached
     */
    public void restart(String node) {
        check(node);
        context.change(
                RESTART_NODE,
                new Change(node, "", ""),
                () -> restarts.restart(node, context.user()));
    }

    private List<HandOver> awaitDrained(List<HandOver> planned, String node) {
        List<String> stay = Polling.until(() -> mastered(node), List::isEmpty, DRAIN_NS_MAX);
        return planned.stream()
                .map(each -> stay.contains(each.group()) ? late(each) : each)
                .toList();
    }

    private List<String> mastered(String node) {
        return names(
                reader.read().groups().stream()
                        .filter(group -> group.master().equals(node))
                        .toList());
    }

    private static HandOver late(HandOver planned) {
        return new HandOver(
                planned.group(),
                planned.from(),
                planned.to(),
                "it is still the master; the controller keeps retrying");
    }

    private Node node(String id, String address, GroupReader.Reading reading) {
        List<Replica> replicas =
                reading.groups().stream()
                        .flatMap(group -> group.replicas().stream())
                        .filter(replica -> replica.node().equals(id))
                        .toList();
        boolean isSelf = id.equals(self.id());
        ControllerView view = reading.view();
        boolean leads = view != null && view.leader().value().equals(id);
        NodeInfo registered =
                view == null ? null : view.state().topology().nodes().get(new NodeId(id));
        List<String> roles =
                registered != null
                        ? registered.roles()
                        : replicas.isEmpty() ? List.of() : List.of(BROKER);
        return new Node(
                id,
                isSelf ? self.zone() : registered != null ? registered.zone() : zone(replicas),
                isSelf ? self.roles() : roles,
                address,
                isSelf || leads ? State.UP : state(id, replicas),
                isSelf ? self.version() : registered != null ? registered.version() : "",
                restarts.startedMs(id),
                view != null && view.state().voters().nodes().contains(new NodeId(id)),
                leads,
                isDrained(view, id),
                names(
                        reading.groups().stream()
                                .filter(group -> group.master().equals(id))
                                .toList()),
                names(
                        reading.groups().stream()
                                .filter(group -> group.members().contains(id))
                                .toList()));
    }

    private static boolean isDrained(@Nullable ControllerView view, String node) {
        return view != null
                && view.state()
                        .configuration()
                        .values()
                        .containsKey(Configuration.drainedKey(node));
    }

    private static List<String> names(List<BrokerGroup> groups) {
        return groups.stream().map(BrokerGroup::name).toList();
    }

    private static String zone(List<Replica> replicas) {
        return replicas.stream()
                .map(Replica::zone)
                .filter(zone -> !zone.isEmpty())
                .findFirst()
                .orElse("");
    }

    private State state(String id, List<Replica> replicas) {
        if (replicas.isEmpty()) {
            return restarts.isConnected(id) ? State.UP : State.SILENT;
        }
        return replicas.stream().allMatch(replica -> replica.state() == Replica.State.SILENT)
                ? State.SILENT
                : State.UP;
    }
}
