package io.waystation.management.lifecycle.topology;

import io.waystation.controller.ControllerState;
import io.waystation.controller.TopologyChange;
import io.waystation.controller.admin.ControllerView;
import io.waystation.internal.topology.GroupDefinition;
import io.waystation.internal.topology.NodeInfo;
import io.waystation.management.ActionContext;
import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;
import io.waystation.management.Rejection;
import io.waystation.management.cluster.Polling;
import io.waystation.management.core.connect.GroupReader;
import io.waystation.management.core.connect.Replica;
import io.waystation.management.core.operation.Claim;
import io.waystation.management.core.operation.Operation;
import io.waystation.management.core.operation.OperationRunner;
import io.waystation.management.core.operation.OperationType;
import io.waystation.management.core.rpc.NodeCalls;
import io.waystation.management.core.state.Controller;
import io.waystation.spi.NodeId;
import io.waystation.spi.WaystationException;
import io.waystation.spi.cluster.ClusterFeatures;
import io.waystation.spi.text.Text;

import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * The controller access and lookups that all topology actions share. Thread-safe; its methods
 * block.
 */
public record TopologyAccess(
        ActionContext context,
        Controller controller,
        NodeCalls calls,
        GroupReader reader,
        ClusterFeatures features) {
    private static final long TIMEOUT_NS = TimeUnit.SECONDS.toNanos(45);

    public ControllerState state() {
        ControllerView view =
                controller
                        .view()
                        .orElseThrow(() ->
                                Reason.INVALID.because(
                                        "STANDALONE_TOPOLOGY",
                                        "This node is standalone. Create or join a cluster"
                                                + " first, with the setup wizard or 'waystation"
                                                + " setup'"));
        if (view.state().topology().isEmpty()) {
            throw Reason.INVALID.because(
                    "NO_TOPOLOGY", "The controller has no topology yet. Start all nodes");
        }
        return view.state();
    }

    /** Returns the controller's state; empty on a standalone node and while the cluster forms. */
    Optional<ControllerState> stateWithTopology() {
        return controller
                .view()
                .map(ControllerView::state)
                .filter(state -> !state.topology().isEmpty());
    }

    boolean isReachable(NodeId node) {
        return calls.isReachable(node.value());
    }

    /** Returns an error message for each of the nodes that is unreachable. */
    List<Text> unreachable(Collection<NodeId> nodes) {
        return nodes.stream()
                .filter(node -> !isReachable(node))
                .map(node -> Text.of("NODE_UNREACHABLE", "Node {0} is unreachable", node))
                .toList();
    }

    void submit(TopologyChange change) {
        controller.changeTopology(context.user(), change);
    }

    /**
     * Submits the change that begins an operation, under its locks. A repeated request joins the
     * operation.
     */
    void submitAs(
            OperationRunner runner, OperationType type, String subject, TopologyChange change) {
        if (runner.ledger().running(type, subject).isPresent()) {
            submit(change);
            return;
        }
        try (Claim claim = runner.claim(type, subject, context.user(), "")) {
            submit(change);
            Operation _ = claim.proceed();
        }
    }

    /** Waits until a new broker group accepts writes. */
    void awaitCreated(String name) {
        await(
                () -> isWritable(name),
                Text.of(
                        "BROKER_GROUP_NOT_READY",
                        "Broker group {0} was created, but is not ready yet; check the logs of its"
                                + " nodes",
                        name));
    }

    private boolean isWritable(String name) {
        GroupReader.Reading reading = reader.read();
        // At a disaster-recovery mirror, the master in the routes is a node of the other site.
        return reading.replicas().getOrDefault(name, List.of()).stream()
                        .anyMatch(replica -> replica.state() == Replica.State.MASTER)
                && reading.groups().stream()
                        .anyMatch(group ->
                                group.name().equals(name)
                                        && group.inSync().size()
                                                >= Math.min(2, group.members().size()));
    }

    static GroupDefinition group(ControllerState state, String name) {
        return state.topology().groups().values().stream()
                .filter(group -> group.name().value().equals(name))
                .findFirst()
                .orElseThrow(() -> Rejection.NO_BROKER_GROUP.exception(name));
    }

    public static NodeInfo node(ControllerState state, String name) {
        return state.topology().nodes().values().stream()
                .filter(node -> node.id().value().equals(name))
                .findFirst()
                .orElseThrow(() ->
                        Reason.NOT_FOUND.because(
                                "NODE_NOT_REGISTERED",
                                "There is no node {0}; the registered nodes are {1}",
                                name,
                                state.topology().nodes().keySet()));
    }

    /**
     * Returns the supplier's result. If the SPI or the controller rejects an argument, the
     * exception is rethrown as a {@link ManagementException} with reason INVALID.
     */
    static <T> T validated(Supplier<T> value) {
        try {
            return value.get();
        } catch (WaystationException e) {
            throw new ManagementException(Reason.INVALID, Text.of(e), e);
        }
    }

    /**
     * Polls until the condition holds. Throws a {@link ManagementException} (FAILED) with the given
     * message on timeout.
     */
    static void await(BooleanSupplier condition, Text timeoutMessage) {
        if (!Polling.until(condition::getAsBoolean, holds -> holds, TIMEOUT_NS)) {
            throw new ManagementException(Reason.FAILED, timeoutMessage);
        }
    }
}
