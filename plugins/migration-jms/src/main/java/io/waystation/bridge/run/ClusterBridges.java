package io.waystation.bridge.run;

import io.waystation.bridge.config.Bridge;
import io.waystation.bridge.config.Definitions;
import io.waystation.bridge.run.BridgeStatus.State;
import io.waystation.bridge.transfer.BridgedQueue;
import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;
import io.waystation.management.core.rpc.CallServer;
import io.waystation.management.core.rpc.NodeCall;
import io.waystation.management.core.rpc.NodeCalls;
import io.waystation.management.core.state.BridgeOutline;
import io.waystation.management.core.state.KeyValueCache;
import io.waystation.spi.text.Text;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/**
 * Reaches the bridges from any node, through the master of the JMS home group. Thread-safe; methods
 * block.
 */
public final class ClusterBridges {
    private static final NodeCall<String, Statuses> STATUS =
            new NodeCall<>("bridge.status", String.class, Statuses.class, Duration.ofSeconds(5))
                    .readOnly();
    private static final NodeCall<String, Queues> QUEUES =
            new NodeCall<>("bridge.queues", String.class, Queues.class, Duration.ofSeconds(5))
                    .readOnly();
    private static final NodeCall<String, String> TEST =
            new NodeCall<>("bridge.test", String.class, String.class);
    private static final NodeCall<Deletion, String> DELETE =
            new NodeCall<>("bridge.delete", Deletion.class, String.class, Duration.ofSeconds(50));
    private static final long SETTLE_NS_MAX = TimeUnit.SECONDS.toNanos(25);
    private static final long POLL_MS = 100;
    private static final Text STOPPED =
            Text.of(
                    "BRIDGE_STOPPED",
                    "A restore or a promotion has stopped the bridge, so that a copy takes no"
                        + " messages from production. If this cluster is to take them, check the"
                        + " remote broker's URL, password and files, and start the bridge");

    record Statuses(List<BridgeStatus> list) {}

    record Queues(List<BridgedQueue> list) {}

    record Deletion(String name, boolean force) {}

    private final KeyValueCache store;
    private final NodeCalls calls;
    private final HomeMaster home;
    private final LocalBridges local;

    public ClusterBridges(
            KeyValueCache store, NodeCalls calls, HomeMaster home, LocalBridges local) {
        this.store = store;
        this.calls = calls;
        this.home = home;
        this.local = local;
    }

    /** Serves the calls of the other nodes until the plugin stops. */
    public void serveOn(CallServer node) {
        node.serve(STATUS, _ -> new Statuses(local.statuses()));
        node.serve(QUEUES, name -> new Queues(local.queues(name)));
        node.serve(TEST, local::test);
        node.serve(
                DELETE,
                deletion -> {
                    local.delete(deletion.name, deletion.force);
                    return "";
                });
    }

    /** Returns the state of every bridge. */
    public List<BridgeStatus> statuses() {
        Definitions all = Definitions.in(store);
        List<Bridge> started = all.bridges().stream().filter(each -> !each.stopped()).toList();
        List<BridgeStatus> statuses =
                new ArrayList<>(
                        started.isEmpty() || home.isAtOtherSite()
                                ? started.stream().map(each -> standby(each, all)).toList()
                                : reportedByMaster(started));
        all.bridges().stream()
                .filter(Bridge::stopped)
                .forEach(each ->
                        statuses.add(BridgeStatus.unmeasured(each, State.STOPPED, STOPPED)));
        statuses.sort(Comparator.comparing(each -> each.bridge().name()));
        return statuses;
    }

    /** Returns the progress of a bridge's queues, or throws if they are unknown. */
    public List<BridgedQueue> queues(String name) {
        return home.isAtOtherSite()
                ? local.queues(name)
                : calls.call(home.find().node(), QUEUES, name).list;
    }

    private BridgeStatus standby(Bridge bridge, Definitions all) {
        List<String> missing =
                all.findBroker(bridge.broker()).map(local::missingFiles).orElse(List.of());
        Text problem =
                missing.isEmpty()
                        ? Text.EMPTY
                        : Text.of(
                                "BRIDGE_FILES_NOT_HERE",
                                "This site lacks files of {0}, so the bridge could not continue"
                                        + " after a failover. Upload them here too: {1}",
                                bridge.broker(),
                                String.join(", ", missing));
        return BridgeStatus.unmeasured(bridge, State.STANDBY, problem);
    }

    private List<BridgeStatus> reportedByMaster(List<Bridge> bridges) {
        try {
            Map<Bridge, BridgeStatus> reported =
                    calls.call(home.find().node(), STATUS, "").list.stream()
                            .collect(Collectors.toMap(BridgeStatus::bridge, each -> each));
            return bridges.stream()
                    .map(each ->
                            reported.getOrDefault(
                                    each,
                                    BridgeStatus.unmeasured(each, State.STARTING, Text.EMPTY)))
                    .toList();
        } catch (ManagementException e) {
            Text problem =
                    Text.of(
                            "BRIDGE_NO_REPORT",
                            "The master of the JMS home group does not report on the bridges. Check"
                                    + " that it runs the plugin migration-jms: {0}",
                            e.text());
            return bridges.stream()
                    .map(each -> BridgeStatus.unmeasured(each, State.UNKNOWN, problem))
                    .toList();
        }
    }

    /**
     * Returns a bridge's state once its latest change has succeeded or failed, or after 25 seconds.
     */
    public BridgeStatus settled(String name) {
        long startNs = System.nanoTime();
        while (true) {
            Bridge bridge = Definitions.in(store).bridge(name);
            BridgeStatus status =
                    statuses().stream()
                            .filter(each -> each.bridge().equals(bridge))
                            .findFirst()
                            .orElse(BridgeStatus.unmeasured(bridge, State.STARTING, Text.EMPTY));
            if (status.state() != State.STARTING || System.nanoTime() - startNs > SETTLE_NS_MAX) {
                return status;
            }
            try {
                Thread.sleep(POLL_MS);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                return status;
            }
        }
    }

    /**
     * Connects to a remote broker from the node that runs the bridges, and returns its client's
     * name.
     */
    public String test(String broker) {
        return home.isAtOtherSite()
                ? local.test(broker)
                : calls.call(home.find().node(), TEST, broker);
    }

    /** Returns whether this site is the mirror, and its changes reach the primary's bridges. */
    public boolean followsOtherSite() {
        return home.isAtOtherSite() && BridgeOutline.areMirrored(store.current());
    }

    /**
     * Deletes a bridge. A mirror that has definitions of its own deletes only that, because the
     * state is the primary's.
     */
    public void delete(String name, boolean force) {
        if (followsOtherSite()) {
            throw Reason.CONFLICT.because(
                    "BRIDGE_DELETE_AT_PRIMARY",
                    "This site is the mirror. Delete bridge {0} at the primary, which checks that"
                            + " it has finished",
                    Definitions.in(store).bridge(name).name());
        }
        if (home.isAtOtherSite()) {
            Definitions.change(store, all -> all.withoutBridge(all.bridge(name).name()));
        } else {
            String _ = calls.call(home.find().node(), DELETE, new Deletion(name, force));
            store.refreshIfPossible();
        }
    }
}
