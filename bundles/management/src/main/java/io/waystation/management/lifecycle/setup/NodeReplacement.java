package io.waystation.management.lifecycle.setup;

import io.waystation.controller.ControllerState;
import io.waystation.internal.topology.NodeInfo;
import io.waystation.internal.transport.NodeTransport;
import io.waystation.management.Action;
import io.waystation.management.Change;
import io.waystation.management.Endpoint;
import io.waystation.management.Rejection;
import io.waystation.management.Role;
import io.waystation.management.core.connect.BrokerGroup;
import io.waystation.management.lifecycle.topology.TopologyAccess;
import io.waystation.management.lifecycle.topology.TopologyPlan;
import io.waystation.management.lifecycle.topology.TopologyPlan.Kind;
import io.waystation.management.lifecycle.topology.TopologyPlan.Step;
import io.waystation.spi.text.Text;

import java.util.ArrayList;
import java.util.List;

/**
 * Lets a new machine take over a lost node, on behalf of one operator. Nothing changes in the
 * cluster until that machine joins. Thread-safe.
 */
public final class NodeReplacement {
    public static final Action REPLACE_NODE =
            Action.of("REPLACE_NODE", Role.ADMINISTRATOR)
                    .previewedBy(Role.VIEWER)
                    .allowedForLocalUser();

    private final TopologyAccess access;
    private final NodeSetup setup;
    private final JoinTokens tokens;
    private final NodeTransport transport;

    /** The join token for the new machine, which expires after a day, and its effects. */
    public record ReplacementToken(String joinToken, List<Step> steps) {}

    public NodeReplacement(
            TopologyAccess access, NodeSetup setup, JoinTokens tokens, NodeTransport transport) {
        this.access = access;
        this.setup = setup;
        this.tokens = tokens;
        this.transport = transport;
    }

    @Endpoint(
            route = "GET /nodes/{name}/replace",
            action = "REPLACE_NODE",
            summary = "Previews replacing a lost node with a new machine.")
    public TopologyPlan preview(String name) {
        return access.context().preview(REPLACE_NODE, () -> plan(name));
    }

    @Endpoint(
            route = "POST /nodes/{name}/replace",
            action = "REPLACE_NODE",
            summary = "Returns the join token with which a new machine replaces a lost node.")
    public ReplacementToken replace(String name) {
        return access.context()
                .apply(
                        REPLACE_NODE,
                        new Change(name, "", ""),
                        () -> {
                            List<Step> steps = plan(name).checked().steps();
                            NodeInfo node = TopologyAccess.node(access.state(), name);
                            JoinToken token =
                                    setup.joinToken(voter ->
                                                    access.calls().isReachable(voter.value()))
                                            .replacing(node, transport.generation(node.id()) + 1);
                            return new ReplacementToken(
                                    tokens.issue(
                                                    JoinTokens.newId(),
                                                    token,
                                                    JoinTokens.DEFAULT_MINUTES)
                                            .joinToken(),
                                    steps);
                        });
    }

    private TopologyPlan plan(String name) {
        ControllerState state = access.state();
        NodeInfo node = TopologyAccess.node(state, name);
        if (access.calls().isReachable(name)) {
            return new TopologyPlan(
                    List.of(),
                    List.of(
                            Text.of(
                                    "REPLACED_NODE_RUNNING",
                                    "Node {0} is running: stop it first, or decommission it",
                                    name)));
        }
        List<Step> steps = new ArrayList<>(List.of(Kind.TAKE_OVER.with(name, node.zone())));
        List<Text> obstacles = new ArrayList<>();
        if (state.topology().leavingNodes().contains(node.id())) {
            obstacles.add(Rejection.ALREADY_DECOMMISSIONING.text(name));
        }
        for (BrokerGroup group : access.reader().read().groups()) {
            if (group.members().contains(name)) {
                steps.add(Kind.REBUILD_REPLICA.with(group.name()));
                // The lost node may have the only complete copy, so it must be able to return.
                if (group.master().isEmpty() || group.master().equals(name)) {
                    obstacles.add(
                            Text.of(
                                    "REPLACEMENT_NO_MASTER",
                                    "Broker group {0} has no master on another node: recover the"
                                            + " group first",
                                    group.name()));
                }
            }
        }
        if (state.voters().nodes().contains(node.id())) {
            steps.add(Kind.REBUILD_VOTER.with());
        }
        steps.add(Kind.REFUSE_FORMER.with(name));
        return new TopologyPlan(steps, obstacles);
    }
}
