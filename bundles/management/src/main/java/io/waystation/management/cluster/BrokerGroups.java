package io.waystation.management.cluster;

import io.waystation.controller.Configuration;
import io.waystation.controller.ControllerState;
import io.waystation.controller.Election;
import io.waystation.controller.admin.ControllerView;
import io.waystation.management.Action;
import io.waystation.management.ActionContext;
import io.waystation.management.Change;
import io.waystation.management.Default;
import io.waystation.management.Endpoint;
import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;
import io.waystation.management.Rejection;
import io.waystation.management.Role;
import io.waystation.management.cluster.config.ClusterConfiguration;
import io.waystation.management.core.connect.BrokerGroup;
import io.waystation.management.core.connect.GroupReader;
import io.waystation.management.core.feature.LocalNode;
import io.waystation.management.core.state.Controller;
import io.waystation.spi.GroupName;
import io.waystation.spi.NodeId;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Inspects and changes the cluster's broker groups on behalf of one operator. Thread-safe. */
public final class BrokerGroups {

    public static final Action HAND_OVER =
            Action.of("HAND_OVER", Role.OPERATOR).previewedBy(Role.VIEWER);
    public static final Action ELECT_UNCLEAN =
            Action.of("ELECT_UNCLEAN", Role.OPERATOR).previewedBy(Role.VIEWER);
    public static final Action ADD_REPLICA =
            Action.of("ADD_REPLICA", Role.OPERATOR).previewedBy(Role.VIEWER);
    public static final Action REMOVE_REPLICA =
            Action.of("REMOVE_REPLICA", Role.OPERATOR).previewedBy(Role.VIEWER);

    public static final Action SEE_BROKER_GROUPS = Action.of("SEE_BROKER_GROUPS", Role.VIEWER);

    /**
     * Timeout for a change to a broker group to take effect. It exceeds the duration of a handover
     * to an in-sync replica.
     */
    private static final long CHANGE_NS_MAX = TimeUnit.SECONDS.toNanos(5);

    private static final int HAND_OVER_ORDERS_MAX = 2;
    private static final long HAND_OVER_ORDER_NS = TimeUnit.SECONDS.toNanos(3);

    private final ActionContext context;
    private final GroupReader reader;
    private final Controller controller;
    private final ClusterConfiguration configuration;
    private final LocalNode self;

    public BrokerGroups(
            ActionContext context,
            GroupReader reader,
            Controller controller,
            ClusterConfiguration configuration,
            LocalNode self) {
        this.context = context;
        this.reader = reader;
        this.controller = controller;
        this.configuration = configuration;
        this.self = self;
    }

    /** Returns all broker groups, sorted by name. */
    @Endpoint(
            route = "GET /broker-groups",
            action = "SEE_BROKER_GROUPS",
            summary = "Lists the broker groups")
    public List<BrokerGroup> list() {
        return context.read(SEE_BROKER_GROUPS, () -> reader.read().groups());
    }

    /**
     * Returns the named group.
     *
     * @throws ManagementException NOT_FOUND if there is no such group
     */
    @Endpoint(
            route = "GET /broker-groups/{name}",
            action = "SEE_BROKER_GROUPS",
            summary = "Returns a broker group")
    public BrokerGroup get(String name) {
        return context.read(SEE_BROKER_GROUPS, () -> current(name));
    }

    private BrokerGroup current(String name) {
        return find(reader.read(), name);
    }

    private static BrokerGroup find(GroupReader.Reading reading, String name) {
        return reading.groups().stream()
                .filter(group -> group.name().equals(name))
                .findFirst()
                .orElseThrow(() -> Rejection.NO_BROKER_GROUP.exception(name));
    }

    /**
     * Returns a group's recent master changes, newest first. The list is empty on a standalone
     * node.
     *
     * @throws ManagementException NOT_FOUND if there is no such group
     */
    @Endpoint(
            route = "GET /broker-groups/{name}/history",
            action = "SEE_BROKER_GROUPS",
            summary = "Lists recent elections, newest first")
    public List<RoleChange> history(String name) {
        return context.read(
                SEE_BROKER_GROUPS,
                () -> {
                    GroupReader.Reading reading = reader.read();
                    BrokerGroup group = find(reading, name);
                    ControllerView view = reading.view();
                    return view == null
                            ? List.of()
                            : RoleChange.of(
                                    view.state().elections().of(new GroupName(group.name())));
                });
    }

    /** Returns the recent master changes of all groups, newest first. It queries no replica. */
    public List<MasterChange> masterChanges() {
        return context.read(
                SEE_BROKER_GROUPS,
                () ->
                        controller.view().stream()
                                .flatMap(view -> masterChanges(view.state()))
                                .sorted(Comparator.comparingLong(MasterChange::atMs).reversed())
                                .toList());
    }

    private static Stream<MasterChange> masterChanges(ControllerState state) {
        return state.groups().keySet().stream()
                .flatMap(group ->
                        RoleChange.of(state.elections().of(group)).stream()
                                .map(change -> new MasterChange(group.value(), change)));
    }

    /**
     * Previews a handover. A handover loses no acknowledged message: a send that arrives during it
     * is rejected with a retryable code, and its retry reaches the new master.
     */
    @Endpoint(
            route = "GET /broker-groups/{name}/hand-over",
            action = "HAND_OVER",
            summary = "Previews a handover")
    public HandOver previewHandOver(String group, @Default("") String to) {
        return context.preview(HAND_OVER, () -> HandOver.of(current(group), to));
    }

    /**
     * Makes another node the master of a group. The current master stops accepting messages, and
     * the target takes over once it has the entire log. Waits up to ten seconds for the handover.
     *
     * @return the group after the handover
     * @throws ManagementException INVALID if the node cannot become master; FAILED if the handover
     *     did not complete, in which case the current master continues
     */
    @Endpoint(
            route = "POST /broker-groups/{name}/hand-over",
            action = "HAND_OVER",
            summary = "Makes another in-sync replica the master")
    public BrokerGroup handOver(String group, @Default("") String to) {
        return handOver(group, to, Election.Cause.OPERATOR);
    }

    BrokerGroup handOver(String group, String node, Election.Cause cause) {
        return context.apply(
                HAND_OVER,
                new Change(group, "", "master=" + node),
                () -> {
                    BrokerGroup before = current(group);
                    HandOver planned = HandOver.of(before, node);
                    planned.check();
                    BrokerGroup after = execute(before, planned);
                    controller.explain(after.name(), after.term(), cause);
                    return after;
                });
    }

    /**
     * Previews the message loss of an unclean election, for use when no in-sync replica is
     * reachable.
     *
     * @param node the node to elect; empty for the replica with the longest log
     */
    @Endpoint(
            route = "GET /broker-groups/{name}/unclean-election",
            action = "ELECT_UNCLEAN",
            summary = "Previews an unclean election and its maximum message loss")
    public UncleanElection previewUncleanElection(String group, @Default("") String node) {
        return context.preview(ELECT_UNCLEAN, () -> unclean(group, node));
    }

    private UncleanElection unclean(String group, String node) {
        GroupReader.Reading reading = reader.readWidely();
        ControllerView view = reading.view();
        return UncleanElection.of(
                view,
                view == null ? null : view.state().group(new GroupName(group)),
                find(reading, group),
                node);
    }

    /**
     * Performs an unclean election: elects a master that may lack committed messages. When an
     * unreachable replica that has those messages returns, it moves them to its quarantine. Waits
     * up to ten seconds for a master.
     *
     * @param node the node to elect; empty for the replica with the longest log
     * @return the group after the election
     * @throws ManagementException INVALID if the election is impossible or unnecessary; FAILED if
     *     it did not complete
     */
    @Endpoint(
            route = "POST /broker-groups/{name}/unclean-election",
            action = "ELECT_UNCLEAN",
            summary = "Elects a replica that may lack messages; by default the most complete one")
    public BrokerGroup electUnclean(String group, @Default("") String node) {
        return context.apply(
                ELECT_UNCLEAN,
                new Change(group, "", "unclean election" + (node.isEmpty() ? "" : " of " + node)),
                () -> {
                    UncleanElection planned = unclean(group, node);
                    planned.check();
                    controller.elect(planned.group(), planned.version(), planned.to());
                    return current(group);
                });
    }

    private BrokerGroup execute(BrokerGroup group, HandOver planned) {
        if (group.knowledge() == BrokerGroup.Knowledge.SELF_ELECTED) {
            return orderHandOver(planned);
        }
        controller.handOver(planned.group(), planned.to());
        return current(planned.group());
    }

    /**
     * Previews adding a replica to a group.
     *
     * @param node the target node; empty to choose the best one
     */
    @Endpoint(
            route = "GET /broker-groups/{name}/add-replica",
            action = "ADD_REPLICA",
            summary = "Previews adding a replica")
    public ReplicaChange previewAddReplica(String group, @Default("") String node) {
        return context.preview(ADD_REPLICA, () -> adding(reader.read(), group, node));
    }

    /** Previews removing a group's replica from a node. */
    @Endpoint(
            route = "GET /broker-groups/{name}/remove-replica",
            action = "REMOVE_REPLICA",
            summary = "Previews removing a replica")
    public ReplicaChange previewRemoveReplica(String group, @Default("") String node) {
        return context.preview(REMOVE_REPLICA, () -> ReplicaChange.removing(current(group), node));
    }

    private ReplicaChange adding(GroupReader.Reading reading, String name, String node) {
        BrokerGroup group = find(reading, name);
        Set<String> known = self.nodeIds();
        if (node.isEmpty()) {
            return ReplicaCandidate.choose(group, reading.groups(), known)
                    .map(chosen -> ReplicaChange.adding(group, chosen))
                    .orElseThrow(() ->
                            Reason.INVALID.because(
                                    "NO_OTHER_HOST", "No other node can host {0}", name));
        }
        if (!known.contains(node)) {
            throw Rejection.NO_NODE.exception(node);
        }
        return ReplicaChange.adding(group, node);
    }

    /**
     * Adds a replica to a group. The replica starts empty, catches up from the master while sends
     * continue, and then joins the in-sync set.
     *
     * @param node the target node; empty to choose the best one
     * @return the group once the controller lists the new member
     * @throws ManagementException INVALID if a precondition fails; CONFLICT if the configuration
     *     document was changed concurrently; FAILED on timeout
     */
    @Endpoint(
            route = "POST /broker-groups/{name}/add-replica",
            action = "ADD_REPLICA",
            summary = "Adds a replica on a node")
    public BrokerGroup addReplica(String group, @Default("") String node) {
        return context.apply(
                ADD_REPLICA,
                new Change(group, "", "replica on " + (node.isEmpty() ? "any node" : node)),
                () -> {
                    GroupReader.Reading reading = reader.read();
                    return execute(reading, adding(reading, group, node));
                });
    }

    /**
     * Removes a group's replica from a node. If the replica is the master, it first hands
     * mastership over. It then leaves the in-sync set, and its node closes it and moves its data
     * aside.
     *
     * @return the group without that member
     * @throws ManagementException INVALID if a precondition fails; CONFLICT if the configuration
     *     document was changed concurrently; FAILED on timeout
     */
    @Endpoint(
            route = "POST /broker-groups/{name}/remove-replica",
            action = "REMOVE_REPLICA",
            summary = "Removes a node's replica; the node sets its data aside")
    public BrokerGroup removeReplica(String group, @Default("") String node) {
        return context.apply(
                REMOVE_REPLICA,
                new Change(group, "replica on " + node, ""),
                () -> {
                    GroupReader.Reading reading = reader.read();
                    return execute(reading, ReplicaChange.removing(find(reading, group), node));
                });
    }

    private BrokerGroup execute(GroupReader.Reading reading, ReplicaChange planned) {
        planned.check();
        configuration.changeFor(
                reading,
                Configuration.key(new GroupName(planned.group()), Configuration.MEMBERS),
                Optional.of(String.join("+", planned.members())));
        return await(
                planned.group(),
                now -> isRecorded(planned, now),
                "The replicas of group %s are not on %s yet; the controller keeps retrying"
                        .formatted(planned.group(), planned.members()));
    }

    /** Returns whether the controller lists the planned members; under raft, they then vote. */
    private static boolean isRecorded(ReplicaChange planned, GroupReader.Reading reading) {
        List<NodeId> members = planned.members().stream().map(NodeId::new).toList();
        return Optional.ofNullable(reading.view())
                .map(view -> view.state().group(new GroupName(planned.group())))
                .filter(group -> group.members().equals(members))
                .isPresent();
    }

    /**
     * Orders a handover in a group that elects its own master, and polls for the result. Such a
     * group reports no result, and drops the order if a connection is being reopened or its members
     * are changing. So the order is repeated.
     */
    private BrokerGroup orderHandOver(HandOver ordered) {
        Predicate<BrokerGroup> hasMoved =
                now -> !now.master().isEmpty() && !now.master().equals(ordered.from());
        for (int order = 0; order < HAND_OVER_ORDERS_MAX; order++) {
            controller.orderHandOver(ordered.group(), ordered.from(), ordered.to());
            if (hasMoved.test(
                    Polling.until(() -> current(ordered.group()), hasMoved, HAND_OVER_ORDER_NS))) {
                break;
            }
        }
        return await(
                ordered.group(),
                now -> find(now, ordered.group()).master().equals(ordered.to()),
                "Group " + ordered.group() + " was not handed over");
    }

    private BrokerGroup await(
            String group, Predicate<GroupReader.Reading> isDone, String timeoutMessage) {
        GroupReader.Reading now = Polling.until(reader::read, isDone, CHANGE_NS_MAX);
        BrokerGroup after = find(now, group);
        if (!isDone.test(now)) {
            throw new ManagementException(Reason.FAILED, timeoutMessage);
        }
        return after;
    }
}
