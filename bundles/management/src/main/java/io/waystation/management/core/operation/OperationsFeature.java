package io.waystation.management.core.operation;

import io.waystation.controller.KeyValues;
import io.waystation.management.Role;
import io.waystation.management.core.auth.Grant;
import io.waystation.management.core.auth.Session;
import io.waystation.management.core.feature.Duty;
import io.waystation.management.core.feature.LocalNode;
import io.waystation.management.core.feature.ManagementFeature;
import io.waystation.management.core.feature.NodeServices;
import io.waystation.management.core.feature.UserServices;
import io.waystation.management.core.rpc.NodeCall;
import io.waystation.management.core.rpc.NodeCalls;
import io.waystation.management.core.state.KeyValueCache;
import io.waystation.management.core.state.PeriodicRefresh;
import io.waystation.spi.cluster.ClusterFeatures;

import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.function.Function;

/** Long operations. The features that have some must be registered after it. */
public final class OperationsFeature implements ManagementFeature {
    /** Returns whether a node is executing the operation with the given id. */
    private static final NodeCall<String, Boolean> IS_EXECUTING =
            new NodeCall<>(
                            "operation.isExecuting",
                            String.class,
                            Boolean.class,
                            Duration.ofSeconds(5))
                    .readOnly();

    /**
     * Returns what gives a job a per-user service, whose changes are audited under the name of the
     * operation's user. That user was authorized at the start. Apply it at each step, because
     * sessions expire.
     */
    public static <T> Function<Operation, T> onBehalf(NodeServices node, Class<T> type) {
        return operation ->
                new UserServices(
                                node,
                                Session.delegated(
                                        operation.user(),
                                        Grant.of(Role.ADMINISTRATOR),
                                        "operation " + operation.id(),
                                        node.get(InstantSource.class).millis()))
                        .get(type);
    }

    @Override
    public List<Class<?>> endpoints() {
        return List.of(Operations.class);
    }

    @Override
    public boolean hasBackgroundWork(KeyValues documents) {
        return OperationStore.hasRunning(documents);
    }

    @Override
    public void start(NodeServices node) {
        NodeCalls calls = node.get(NodeCalls.class);
        OperationLedger ledger =
                node.add(
                        new OperationLedger(
                                node.get(KeyValueCache.class),
                                node.get(ClusterFeatures.class),
                                node.get(InstantSource.class)));
        OperationRunner runner =
                node.add(
                        new OperationRunner(
                                ledger,
                                node.get(LocalNode.class).id(),
                                node.get(Duty.class),
                                operation ->
                                        calls.call(
                                                operation.owner(), IS_EXECUTING, operation.id())));
        calls.serve(IS_EXECUTING, runner::isExecuting);
        PeriodicRefresh poller = new PeriodicRefresh("operations", runner::poll);
        node.onStarted(() -> {
            poller.start();
            // Registered last, so that jobs stop before the services that they use.
            node.onStop(runner::close);
            node.onStop(poller::close);
        });
    }
}
