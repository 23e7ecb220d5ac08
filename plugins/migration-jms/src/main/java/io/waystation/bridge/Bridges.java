package io.waystation.bridge;

import io.waystation.bridge.config.Bridge;
import io.waystation.bridge.config.Definitions;
import io.waystation.bridge.run.BridgeStatus;
import io.waystation.bridge.run.ClusterBridges;
import io.waystation.bridge.transfer.BridgedQueue;
import io.waystation.management.Action;
import io.waystation.management.ActionContext;
import io.waystation.management.Change;
import io.waystation.management.Default;
import io.waystation.management.Endpoint;
import io.waystation.management.ManagementException;
import io.waystation.management.Role;
import io.waystation.management.core.state.KeyValueCache;
import io.waystation.management.messaging.jms.DestinationKind;
import io.waystation.spi.cluster.FeatureLevel;

import java.util.List;
import java.util.function.UnaryOperator;

/**
 * Manages the bridges for one operator. A change returns once the bridge has applied it, or has
 * failed to. Thread-safe.
 */
public final class Bridges {
    public static final Action SEE_BRIDGES = Action.of("SEE_BRIDGES", Role.VIEWER);

    /**
     * For administrators, because a bridge moves messages regardless of the client users'
     * permissions.
     */
    public static final Action CHANGE_BRIDGE = Action.of("CHANGE_BRIDGE", Role.ADMINISTRATOR);

    public static final Action CONTROL_BRIDGE = Action.of("CONTROL_BRIDGE", Role.OPERATOR);

    private final ActionContext context;
    private final KeyValueCache store;
    private final ClusterBridges cluster;

    public Bridges(ActionContext context, KeyValueCache store, ClusterBridges cluster) {
        this.context = context;
        this.store = store;
        this.cluster = cluster;
    }

    @Endpoint(
            route = "GET /bridges",
            action = "SEE_BRIDGES",
            summary = "Lists the bridges with their state")
    public List<BridgeStatus> list() {
        return context.read(SEE_BRIDGES, cluster::statuses);
    }

    @Endpoint(
            route = "GET /bridges/{name}/queues",
            action = "SEE_BRIDGES",
            summary = "Lists the queues of a bridge with their progress")
    public List<BridgedQueue> queues(String name) {
        return context.read(SEE_BRIDGES, () -> cluster.queues(name));
    }

    @Endpoint(
            route = "POST /bridges",
            action = "CHANGE_BRIDGE",
            summary =
                    "Creates and starts a bridge for a destination or a pattern of queues; the"
                            + " remote destination has the same name by default")
    public BridgeStatus create(
            String name,
            String broker,
            Bridge.Direction direction,
            @Default("QUEUE") DestinationKind kind,
            String destination,
            @Default("") String remoteDestination) {
        Bridge bridge =
                new Bridge(
                        name,
                        broker,
                        direction,
                        kind,
                        destination,
                        remoteDestination.isEmpty() ? destination : remoteDestination,
                        false,
                        0,
                        false);
        context.change(CHANGE_BRIDGE, new Change(name, "", bridge.toString()), () -> add(bridge));
        return cluster.settled(name);
    }

    private void add(Bridge bridge) {
        // An earlier release would put the messages of all these queues into one.
        if (bridge.hasPattern() && !store.features().isEnabled(FeatureLevel.V7)) {
            throw new ManagementException(
                    ManagementException.Reason.CONFLICT,
                    store.features().obstacle(FeatureLevel.V7, "A bridge with a pattern"));
        }
        Definitions.change(store, all -> all.withNew(bridge));
    }

    @Endpoint(
            route = "POST /bridges/{name}/start",
            action = "CHANGE_BRIDGE",
            summary = "Starts a bridge that a restore or a promotion has stopped")
    public BridgeStatus start(String name) {
        context.change(
                CHANGE_BRIDGE,
                new Change(name, "", "started"),
                () -> Definitions.change(store, all -> all.withStarted(name)));
        return cluster.settled(name);
    }

    @Endpoint(
            route = "POST /bridges/{name}/pause",
            action = "CONTROL_BRIDGE",
            summary = "Pauses a bridge, which then forwards only replies")
    public BridgeStatus pause(String name) {
        return control(name, "paused", bridge -> bridge.withPaused(true));
    }

    @Endpoint(
            route = "POST /bridges/{name}/resume",
            action = "CONTROL_BRIDGE",
            summary = "Resumes a paused bridge")
    public BridgeStatus resume(String name) {
        return control(name, "resumed", bridge -> bridge.withPaused(false));
    }

    @Endpoint(
            route = "POST /bridges/{name}/retry",
            action = "CONTROL_BRIDGE",
            summary = "Tries again to move the messages that a bridge has set aside")
    public BridgeStatus retry(String name) {
        return control(name, "retried", Bridge::withRetry);
    }

    @Endpoint(
            route = "DELETE /bridges/{name}",
            action = "CHANGE_BRIDGE",
            summary =
                    "Deletes a bridge; with force, also if messages or replies remain or are"
                            + " unknown")
    public void delete(String name, @Default("false") boolean force) {
        context.change(
                CHANGE_BRIDGE,
                new Change(name, "", force ? "deleted with force" : "deleted"),
                () -> cluster.delete(name, force));
    }

    private BridgeStatus control(String name, String outcome, UnaryOperator<Bridge> change) {
        context.change(
                CONTROL_BRIDGE,
                new Change(name, "", outcome),
                () -> Definitions.change(store, all -> all.with(change.apply(all.bridge(name)))));
        return cluster.settled(name);
    }
}
