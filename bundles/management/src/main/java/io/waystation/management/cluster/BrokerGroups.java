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
import io.waystation.management.config.ClusterConfiguration;
import io.waystation.management.connect.BrokerGroup;
import io.waystation.management.connect.GroupReader;
import io.waystation.management.state.Controller;
import io.waystation.spi.GroupName;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** Broker groups of the cluster, for one operator. Any thread. */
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

    /** More than a replica takes that gives its mastership to one that is in sync. */
    private static final long CHANGE_NS_MAX = TimeUnit.SECONDS.toNanos(5);

    private final ActionContext context;
    private final GroupReader reader;
    private final Controller controller;
    private final ClusterConfiguration configuration;
    private final Supplier<Set<String>> nodes;

    /**
     * @param nodes of the cluster that are known now
     */
    public BrokerGroups(
            ActionContext context,
            GroupReader reader,
            Controller controller,
            ClusterConfiguration configuration,
            Supplier<Set<String>> nodes) {
        this.context = context;
        this.reader = reader;
        this.controller = controller;
        this.configuration = configuration;
        this.nodes = nodes;
    }

    /** By name. */
    public List<BrokerGroup> list() {
        return context.read(SEE_BROKER_GROUPS, () -> reader.read().groups());
    }

    /**
     * One group.
     *
     * @throws ManagementException NOT_FOUND when there is none of that name
     */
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
                .orElseThrow(
                        () ->
                                new ManagementException(
                                        Reason.NOT_FOUND, "There is no broker group " + name));
    }

    /**
     * The last changes of a group's master, the newest first; none on a node that is alone.
     *
     * @throws ManagementException NOT_FOUND when there is no such group
     */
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

    /**
     * What a hand-over would do. Nothing that was acknowledged is lost; a producer's send that
     * meets the change is refused with a retryable code, and its retry reaches the new master.
     */
    public HandOver previewHandOver(String group, String node) {
        return context.preview(HAND_OVER, () -> HandOver.of(current(group), node));
    }

    /**
     * Makes another node master of a group: the master stops taking messages, the other has all of
     * its log by then, and takes over. Waits until it has, ten seconds at most.
     *
     * @return the group afterwards
     * @throws ManagementException INVALID when the node cannot become master, and says why; FAILED
     *     when it did not come about: the master goes on then
     */
    public BrokerGroup handOver(String group, String node) {
        return handOver(group, node, Election.Cause.HANDED_OVER);
    }

    BrokerGroup handOver(String group, String node, Election.Cause cause) {
        return context.apply(
                HAND_OVER,
                new Change(group, "", "master=" + node),
                () -> {
                    BrokerGroup before = current(group);
                    HandOver planned = HandOver.of(before, node);
                    planned.check();
                    BrokerGroup after = carryOut(before, planned);
                    controller.explain(after.name(), after.term(), cause);
                    return after;
                });
    }

    /**
     * What it would cost to go on without the replicas that have every message, when none of them
     * can be reached.
     *
     * @param node that shall be master; empty for the one that has most
     */
    public UncleanElection previewUncleanElection(String group, String node) {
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
     * Elects a master that may lack messages. What is lost goes to quarantine where a missing
     * replica comes back. Waits until there is a master, ten seconds at most.
     *
     * @param node as in {@link #previewUncleanElection}
     * @return the group afterwards
     * @throws ManagementException INVALID when it cannot be or need not, and says why; FAILED when
     *     it did not come about
     */
    public BrokerGroup electUnclean(String group, String node) {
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

    private BrokerGroup carryOut(BrokerGroup group, HandOver planned) {
        if (group.knowledge() == BrokerGroup.Knowledge.SELF_ELECTED) {
            controller.orderHandOver(planned.group(), planned.from(), planned.to());
            return awaitMaster(planned);
        }
        controller.handOver(planned.group(), planned.to());
        return current(planned.group());
    }

    /**
     * What it takes to give a group a replica on another node.
     *
     * @param node empty: the one that fits best
     */
    public ReplicaChange previewAddReplica(String group, String node) {
        return context.preview(ADD_REPLICA, () -> adding(reader.read(), group, node));
    }

    /** What it takes to take the replica of a group from a node. */
    public ReplicaChange previewRemoveReplica(String group, String node) {
        return context.preview(REMOVE_REPLICA, () -> ReplicaChange.removing(current(group), node));
    }

    private ReplicaChange adding(GroupReader.Reading reading, String name, String node) {
        BrokerGroup group = find(reading, name);
        Set<String> known = nodes.get();
        if (node.isEmpty()) {
            return ReplicaCandidate.choose(group, reading.groups(), known)
                    .map(chosen -> ReplicaChange.adding(group, chosen))
                    .orElseThrow(
                            () ->
                                    new ManagementException(
                                            Reason.INVALID, "No other node can host " + name));
        }
        if (!known.contains(node)) {
            throw new ManagementException(Reason.NOT_FOUND, "There is no node " + node);
        }
        return ReplicaChange.adding(group, node);
    }

    /**
     * Gives a group a replica on another node. It begins empty, gets everything from the master
     * while sends go on, and is in the in-sync set when it has it.
     *
     * @param node empty: the one that fits best
     * @return the group when the controller knows the new member
     * @throws ManagementException INVALID when it cannot be, and says why; CONFLICT when the
     *     configuration document was changed meanwhile; FAILED when it takes longer
     */
    public BrokerGroup addReplica(String group, String node) {
        return context.apply(
                ADD_REPLICA,
                new Change(group, "", "replica on " + (node.isEmpty() ? "any node" : node)),
                () -> {
                    GroupReader.Reading reading = reader.read();
                    return carryOut(reading, adding(reading, group, node));
                });
    }

    /**
     * Takes the replica of a group from a node: it hands over if it is master, leaves the in-sync
     * set, and its node closes it and keeps its data aside.
     *
     * @return the group without that member
     * @throws ManagementException as {@link #addReplica}
     */
    public BrokerGroup removeReplica(String group, String node) {
        return context.apply(
                REMOVE_REPLICA,
                new Change(group, "replica on " + node, ""),
                () -> {
                    GroupReader.Reading reading = reader.read();
                    return carryOut(reading, ReplicaChange.removing(find(reading, group), node));
                });
    }

    private BrokerGroup carryOut(GroupReader.Reading reading, ReplicaChange planned) {
        planned.check();
        configuration.changeFor(
                reading,
                Configuration.key(new GroupName(planned.group()), Configuration.MEMBERS),
                Optional.of(String.join("+", planned.members())));
        return await(
                planned.group(),
                now -> now.members().equals(planned.members()),
                "The replicas of group %s are not on %s yet; the controller keeps retrying"
                        .formatted(planned.group(), planned.members()));
    }

    /** Replicas that elect by themselves tell nobody how it ended: they are looked at. */
    private BrokerGroup awaitMaster(HandOver ordered) {
        return await(
                ordered.group(),
                now -> now.master().equals(ordered.to()),
                "Group " + ordered.group() + " was not handed over");
    }

    private BrokerGroup await(String group, Predicate<BrokerGroup> isDone, String otherwise) {
        BrokerGroup now = Polling.until(() -> current(group), isDone, CHANGE_NS_MAX);
        if (!isDone.test(now)) {
            throw new ManagementException(Reason.FAILED, otherwise);
        }
        return now;
    }
}
