package io.waystation.management.lifecycle.topology;

import io.waystation.controller.ControllerState;
import io.waystation.controller.GroupRecord;
import io.waystation.controller.TopologyChange;
import io.waystation.internal.topology.NodeInfo;
import io.waystation.management.Action;
import io.waystation.management.ActionContext;
import io.waystation.management.Change;
import io.waystation.management.Default;
import io.waystation.management.Endpoint;
import io.waystation.management.Rejection;
import io.waystation.management.Role;
import io.waystation.management.cluster.Nodes;
import io.waystation.management.core.operation.OperationRunner;
import io.waystation.management.core.operation.OperationType;
import io.waystation.management.core.rpc.NodeCall;
import io.waystation.management.lifecycle.topology.TopologyPlan.Kind;
import io.waystation.management.lifecycle.topology.TopologyPlan.Step;
import io.waystation.spi.NodeId;
import io.waystation.spi.settings.ValueType;
import io.waystation.spi.text.Text;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * Shows the topology, and changes and decommissions nodes, on behalf of one operator. Thread-safe.
 * If a precondition of a change fails, the method throws INVALID. The change's preview lists the
 * same failed preconditions.
 */
public final class NodeLifecycle {
    public static final Action CHANGE_NODE =
            Action.of("CHANGE_NODE", Role.ADMINISTRATOR)
                    .previewedBy(Role.VIEWER)
                    .allowedForLocalUser();
    public static final Action DECOMMISSION_NODE =
            Action.of("DECOMMISSION_NODE", Role.ADMINISTRATOR)
                    .previewedBy(Role.VIEWER)
                    .allowedForLocalUser();
    public static final Action CANCEL_DECOMMISSION =
            Action.of("CANCEL_DECOMMISSION", Role.OPERATOR);

    /** The roles that a node can have. */
    public static final List<String> ROLES = List.of("nameserver", "broker", "console");

    private final TopologyAccess access;
    private final ActionContext context;
    private final Nodes nodes;
    private final OperationRunner runner;

    public NodeLifecycle(TopologyAccess access, Nodes nodes, OperationRunner runner) {
        this.access = access;
        this.context = access.context();
        this.nodes = nodes;
        this.runner = runner;
    }

    @Endpoint(
            route = "GET /topology",
            action = "SEE_NODES",
            summary =
                    "Returns the nodes, broker groups and name servers that the controller has"
                            + " recorded.")
    public TopologyReport topology() {
        return context.read(
                Nodes.SEE_NODES, () -> TopologyReport.of(access.state(), access::isReachable));
    }

    /** Returns the topology, or an empty one on a standalone node and while the cluster forms. */
    public TopologyReport topologyOrNone() {
        return context.read(
                Nodes.SEE_NODES,
                () ->
                        access.stateWithTopology()
                                .map(state -> TopologyReport.of(state, access::isReachable))
                                .orElse(TopologyReport.NONE));
    }

    @Endpoint(
            route = "GET /nodes/{name}/decommission",
            action = "DECOMMISSION_NODE",
            summary = "Previews decommissioning a node.")
    public TopologyPlan previewDecommission(String name, @Default("") String replacement) {
        return context.preview(DECOMMISSION_NODE, () -> planDecommission(name, replacement).plan());
    }

    @Endpoint(
            route = "POST /nodes/{name}/decommission",
            action = "DECOMMISSION_NODE",
            summary =
                    "Starts moving a node's replicas and vote away. The controller removes the node"
                            + " when that is complete.")
    public TopologyPlan decommission(String name, @Default("") String replacement) {
        return context.apply(
                DECOMMISSION_NODE,
                new Change(name, "", replacement),
                () -> {
                    PlannedChange planned = planDecommission(name, replacement);
                    TopologyPlan plan = planned.plan().checked();
                    access.submitAs(runner, OperationType.DECOMMISSION, name, planned.change());
                    return plan;
                });
    }

    @Endpoint(
            route = "POST /nodes/{name}/cancel-decommission",
            action = "CANCEL_DECOMMISSION",
            summary = "Keeps a node that is being decommissioned.")
    public void cancelDecommission(String name) {
        context.change(
                CANCEL_DECOMMISSION,
                new Change(name, "leaving", ""),
                () -> {
                    access.submit(new TopologyChange.CancelDecommission(known(name)));
                    runner.ledger().markCancelled(OperationType.DECOMMISSION, name, context.user());
                });
    }

    @Endpoint(
            route = "GET /nodes/{name}/change",
            action = "CHANGE_NODE",
            summary = "Previews changing a node's zone or roles.")
    public TopologyPlan previewChange(
            String name, @Default("") String zone, @Default("") List<String> roles) {
        return context.preview(CHANGE_NODE, () -> planChange(name, profile(name, zone, roles)));
    }

    @Endpoint(
            route = "POST /nodes/{name}/change",
            action = "CHANGE_NODE",
            summary = "Changes a node's zone or roles, and restarts it.")
    public TopologyPlan change(
            String name, @Default("") String zone, @Default("") List<String> roles) {
        return context.apply(
                CHANGE_NODE,
                new Change(name, "", "zone=" + zone + " roles=" + roles),
                () -> {
                    NodeAgent.Profile profile = profile(name, zone, roles);
                    TopologyPlan plan = planChange(name, profile).checked();
                    NodeAgent.Profile _ = access.calls().call(name, NodeAgent.CONFIGURE, profile);
                    nodes.restart(name);
                    return plan;
                });
    }

    @Endpoint(
            route = "GET /nodes/{name}/confirm-settings",
            action = "CHANGE_NODE",
            summary = "Lists the security settings that a node's file would weaken.")
    public TopologyPlan previewConfirmSettings(String name) {
        return context.preview(CHANGE_NODE, () -> heldSettings(name, HeldSettings.READ));
    }

    @Endpoint(
            route = "POST /nodes/{name}/confirm-settings",
            action = "CHANGE_NODE",
            summary = "Lets a node's next start use the weaker security settings in its file.")
    public TopologyPlan confirmSettings(String name) {
        List<String> held = previewConfirmSettings(name).steps().stream().map(Step::text).toList();
        return context.apply(
                CHANGE_NODE,
                new Change(name, "", String.join(" ", held)),
                () -> heldSettings(name, HeldSettings.CONFIRM));
    }

    private TopologyPlan heldSettings(String name, NodeCall<String, HeldSettings.Held> call) {
        return new TopologyPlan(
                access.calls().call(known(name).value(), call, "").values().entrySet().stream()
                        .map(held ->
                                Kind.RELEASE_SETTING.with(name, held.getKey(), held.getValue()))
                        .toList(),
                List.of());
    }

    private PlannedChange planDecommission(String name, String replacement) {
        NodeSelector selector = new NodeSelector(access.state(), access::isReachable);
        return new DecommissionPlanner(selector, known(name), replacement)
                .plan(access.reader().read().groups());
    }

    /**
     * Returns the id of the named node, or throws NOT_FOUND. It searches the node list rather than
     * the controller's topology, because a node that has never run has not registered in the
     * topology.
     */
    private NodeId known(String name) {
        if (nodes.list().stream().noneMatch(node -> node.id().equals(name))) {
            throw Rejection.NO_NODE.exception(name);
        }
        return new NodeId(name);
    }

    private NodeAgent.Profile profile(String name, String zone, List<String> roles) {
        NodeInfo node = TopologyAccess.node(access.state(), name);
        return new NodeAgent.Profile(
                zone.isBlank() ? node.zone() : zone.strip(),
                roles.isEmpty() ? node.roles() : roles);
    }

    private TopologyPlan planChange(String name, NodeAgent.Profile profile) {
        ControllerState state = access.state();
        NodeInfo node = TopologyAccess.node(state, name);
        List<String> roles = profile.roles();
        List<Step> steps = new ArrayList<>();
        List<Text> obstacles = new ArrayList<>(access.unreachable(List.of(node.id())));
        if (!profile.zone().equals(node.zone())) {
            steps.add(Kind.SET.with("node.zone", profile.zone()));
            try {
                Object _ = new ValueType.Name().parse(profile.zone());
            } catch (IllegalArgumentException e) {
                return new TopologyPlan(List.of(), List.of(Rejection.ZONE_NAME.text()));
            }
        }
        if (!Set.copyOf(roles).equals(Set.copyOf(node.roles()))) {
            steps.add(Kind.SET.with("node.roles", String.join(",", roles)));
        }
        if (steps.isEmpty()) {
            obstacles.add(
                    Text.of(
                            "NODE_UNCHANGED",
                            "Node {0} already has this zone and these roles",
                            name));
        }
        if (!ROLES.containsAll(roles)) {
            obstacles.add(Text.of("NODE_ROLES", "roles must be among {0}", ROLES).at("roles"));
        }
        if (roles.contains("broker") && !roles.contains("nameserver")) {
            obstacles.add(
                    Text.of(
                                    "BROKER_NEEDS_NAME_SERVER",
                                    "The broker role requires the nameserver role")
                            .at("roles"));
        }
        for (GroupRecord group : state.groups().values()) {
            if (!group.members().contains(node.id())
                    && !group.desiredMembers().contains(node.id())) {
                continue;
            }
            if (!roles.contains("broker")) {
                obstacles.add(
                        Text.of(
                                        "BROKER_ROLE_NEEDED",
                                        "Node {0} has a replica of {1} and needs the broker role",
                                        name,
                                        group.group())
                                .at("roles"));
            }
            ZoneRequirement.violation(
                            group,
                            state.topology().nodes().values().stream()
                                    .filter(each -> group.desiredMembers().contains(each.id()))
                                    .map(each -> each.equals(node) ? profile.zone() : each.zone()))
                    .ifPresent(obstacles::add);
        }
        steps.add(Kind.RESTART.with(name));
        return new TopologyPlan(steps, obstacles);
    }
}
