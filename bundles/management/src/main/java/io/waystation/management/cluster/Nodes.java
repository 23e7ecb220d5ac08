package io.waystation.management.cluster;

import io.waystation.controller.Configuration;
import io.waystation.controller.Election;
import io.waystation.controller.admin.ControllerView;
import io.waystation.internal.topology.NodeInfo;
import io.waystation.management.Action;
import io.waystation.management.ActionContext;
import io.waystation.management.Change;
import io.waystation.management.Default;
import io.waystation.management.Endpoint;
import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;
import io.waystation.management.Rejection;
import io.waystation.management.Role;
import io.waystation.management.cluster.Node.State;
import io.waystation.management.cluster.config.ClusterConfiguration;
import io.waystation.management.core.connect.BrokerGroup;
import io.waystation.management.core.connect.GroupReader;
import io.waystation.management.core.connect.Replica;
import io.waystation.management.core.feature.LocalNode;
import io.waystation.spi.NodeId;
import io.waystation.spi.text.Text;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** Lists, drains and restarts the cluster's nodes on behalf of one operator. Thread-safe. */
public final class Nodes {

    public static final Action SEE_NODES = Action.of("SEE_NODES", Role.VIEWER);

    public static final Action DRAIN_NODE =
            Action.of("DRAIN_NODE", Role.OPERATOR).previewedBy(Role.VIEWER);
    public static final Action UNDRAIN_NODE = Action.of("UNDRAIN_NODE", Role.OPERATOR);
    public static final Action RESTART_NODE =
            Action.of("RESTART_NODE", Role.OPERATOR).previewedBy(Role.VIEWER);

    private static final String BROKER = "broker";

    /**
     * Timeout for moving all masters off a drained node. It leaves the controller time for two
     * handover attempts per broker group.
     */
    private static final long DRAIN_NS_MAX = TimeUnit.SECONDS.toNanos(10);

    private final ActionContext context;
    private final GroupReader reader;
    private final BrokerGroups groups;
    private final ClusterConfiguration configuration;
    private final RestartCoordinator restarts;
    private final LocalNode self;

    public Nodes(
            ActionContext context,
            GroupReader reader,
            BrokerGroups groups,
            ClusterConfiguration configuration,
            RestartCoordinator restarts,
            LocalNode self) {
        this.context = context;
        this.reader = reader;
        this.groups = groups;
        this.configuration = configuration;
        this.restarts = restarts;
        this.self = self;
    }

    /** Returns all nodes, sorted by id. */
    @Endpoint(route = "GET /nodes", action = "SEE_NODES", summary = "Lists the nodes")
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
     * Moves all masters off a node, one broker group at a time, each to an in-sync replica. The
     * node remains eligible to become master again.
     *
     * @param progress receives the result of each handover before the next one starts; the {@code
     *     obstacle} of a failed handover gives the reason
     * @throws ManagementException NOT_FOUND if there is no such node
     */
    public void handOver(String node, Consumer<HandOver> progress) {
        check(node);
        groups.list().stream()
                .filter(group -> group.master().equals(node))
                .map(group -> handOver(group, node))
                .forEach(progress);
    }

    /** Returns the handovers that would rebalance the masters, or none if they are balanced. */
    @Endpoint(
            route = "GET /balance",
            action = "HAND_OVER",
            summary = "Previews rebalancing the masters")
    public List<HandOver> previewBalance() {
        return MasterBalance.plan(groups.list(), reader.failing());
    }

    /**
     * Rebalances the masters across the nodes, one handover at a time.
     *
     * @param progress receives each result, as in {@link #handOver}
     */
    public void balance(Consumer<HandOver> progress) {
        balance(Election.Cause.BALANCED, progress);
    }

    /** Like {@link #balance(Consumer)}, but records that no operator has asked for it. */
    public void balanceAutomatically(Consumer<HandOver> progress) {
        balance(Election.Cause.AUTO_BALANCED, progress);
    }

    private void balance(Election.Cause cause, Consumer<HandOver> progress) {
        previewBalance().stream().map(planned -> execute(planned, cause)).forEach(progress);
    }

    private HandOver handOver(BrokerGroup group, String node) {
        return group.members().stream()
                .map(member -> HandOver.of(group, member))
                .filter(HandOver::isPossible)
                .findFirst()
                .map(planned -> execute(planned, Election.Cause.OPERATOR))
                .orElseGet(() ->
                        new HandOver(
                                group.name(),
                                node,
                                "",
                                Text.of("NO_OTHER_IN_SYNC", "no other replica is in sync")));
    }

    private HandOver execute(HandOver planned, Election.Cause cause) {
        try {
            BrokerGroup _ = groups.handOver(planned.group(), planned.to(), cause);
            return planned;
        } catch (ManagementException e) {
            if (e.reason() == Reason.NOT_ALLOWED || e.reason() == Reason.NOT_SIGNED_IN) {
                throw e;
            }
            return new HandOver(planned.group(), planned.from(), planned.to(), Text.of(e));
        }
    }

    private void check(String node) {
        if (!self.addresses().containsKey(node)) {
            throw Rejection.NO_NODE.exception(node);
        }
    }

    /**
     * Previews a drain: returns the handovers that it would perform, with any failed preconditions.
     *
     * @throws ManagementException NOT_FOUND if there is no such node
     */
    @Endpoint(
            route = "GET /nodes/{name}/drain",
            action = "DRAIN_NODE",
            summary = "Previews draining a node")
    public List<HandOver> previewDrain(String node) {
        check(node);
        return context.preview(DRAIN_NODE, () -> Drain.plan(reader.read().groups(), node));
    }

    /**
     * Drains a node: it cannot be a master until {@link #undrain} is called, even across restarts.
     * The controller moves the node's masters to other nodes. This method waits a few seconds for
     * the handovers; the controller keeps retrying unfinished ones afterwards.
     *
     * @return one handover per group whose master was the node; an unfinished one has an {@code
     *     obstacle}
     * @throws ManagementException NOT_FOUND if there is no such node, INVALID if a group has no
     *     other electable replica, CONFLICT if the configuration document was changed concurrently
     */
    @Endpoint(
            route = "POST /nodes/{name}/drain",
            action = "DRAIN_NODE",
            summary = "Hands over a node's groups and excludes it from elections")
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
     * Makes a drained node eligible as a master again, through later elections or handovers.
     *
     * @throws ManagementException NOT_FOUND if there is no such node, CONFLICT if the configuration
     *     document was changed concurrently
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
     * Previews the effect of restarting a node on each broker group that has a replica there.
     *
     * @throws ManagementException NOT_FOUND if there is no such node, FAILED if the cluster's state
     *     is currently unavailable
     */
    @Endpoint(
            route = "GET /nodes/{name}/restart",
            action = "RESTART_NODE",
            summary = "Previews the effect of a restart on each broker group")
    public List<RestartEffect> previewRestart(String node) {
        check(node);
        return context.preview(RESTART_NODE, () -> RestartEffect.of(reader.read(), node));
    }

    /**
     * Triggers a node's restart within a second. The node hands over its groups, forwards until its
     * clients have refreshed their routes, stops and starts again automatically.
     *
     * @throws ManagementException NOT_FOUND if there is no such node, FAILED if it is unreachable
     */
    public void restart(String node) {
        restart(node, false);
    }

    /** Like {@link #restart(String)}; with {@code now}, the node does not wait for its clients. */
    @Endpoint(
            route = "POST /nodes/{name}/restart",
            action = "RESTART_NODE",
            summary = "Starts a restart; the node's 'startedMs' changes when it is back")
    public void restart(String node, @Default("false") boolean now) {
        check(node);
        context.change(
                RESTART_NODE,
                new Change(node, "", now ? "without waiting for clients" : ""),
                () -> {
                    restarts.checkStartable(node);
                    if (now) {
                        restarts.restartNow(node, context.user());
                    } else {
                        restarts.restart(node, context.user());
                    }
                });
    }

    private List<HandOver> awaitDrained(List<HandOver> planned, String node) {
        List<String> remaining = Polling.until(() -> mastered(node), List::isEmpty, DRAIN_NS_MAX);
        return planned.stream()
                .map(each -> remaining.contains(each.group()) ? timedOut(each) : each)
                .toList();
    }

    private List<String> mastered(String node) {
        return names(
                reader.read().groups().stream()
                        .filter(group -> group.master().equals(node))
                        .toList());
    }

    private static HandOver timedOut(HandOver planned) {
        return new HandOver(
                planned.group(),
                planned.from(),
                planned.to(),
                Text.of(
                        "HAND_OVER_PENDING",
                        "it is still the master; the controller keeps retrying"));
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
                restarts.stopsInSeconds(id),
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
