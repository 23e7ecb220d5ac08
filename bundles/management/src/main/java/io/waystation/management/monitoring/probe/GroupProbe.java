package io.waystation.management.monitoring.probe;

import io.waystation.wire.body.BrokerData;

import org.jspecify.annotations.Nullable;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Stream;

/**
 * Probes the replicas in one group's route. This node's own is left to the others, unless it is the
 * master and no other node reports. Not thread-safe.
 */
final class GroupProbe implements AutoCloseable {
    private static final long MASTER_ID = 0;

    /** A floating address that moves to another node is a new target. */
    private record Target(String node, String address) {}

    private final String group;
    private final String self;
    private final PortProbe.Shared shared;
    private final Map<Target, PortProbe> ports = new HashMap<>();
    private @Nullable Target master;
    private long routeNs;

    /** When a route last led to a master; empty if none has yet, as in a group that is starting. */
    private OptionalLong masterSeenNs = OptionalLong.empty();

    private long masterSeenMs;
    private boolean isMasterFailing;

    GroupProbe(String group, String self, PortProbe.Shared shared) {
        this.group = group;
        this.self = self;
        this.shared = shared;
    }

    /**
     * Starts and stops probes as the route requires.
     *
     * @param hasStarted whether the group is known to have had a master, even if this node has
     *     never seen it in a route
     */
    void follow(RouteProbe.Routes routes, ProbeReports reports, boolean hasStarted) {
        Map<Long, Target> targets = new HashMap<>();
        BrokerData route = routes.groups().get(group);
        if (route != null) {
            route.addresses()
                    .forEach((id, address) ->
                            targets.put(id, new Target(reports.nodeAt(group, address), address)));
        }
        master = targets.get(MASTER_ID);
        routeNs = routes.atNs();
        boolean isAlone = reports.byNode().keySet().stream().allMatch(self::equals);
        targets.values()
                .removeIf(
                        target -> target.node.equals(self) && !(isAlone && target.equals(master)));
        ports.forEach((target, port) -> {
            if (!targets.containsValue(target)) {
                port.close();
            }
        });
        ports.keySet().retainAll(targets.values());
        for (Target target : targets.values()) {
            ports.computeIfAbsent(
                    target, _ -> new PortProbe(group, target.node, target.address, shared));
        }
        if (lacksMaster()) {
            masterPort().ifPresent(PortProbe::wake);
        }
        if (!lacksMaster() || (hasStarted && masterSeenNs.isEmpty())) {
            masterSeenNs = OptionalLong.of(System.nanoTime());
            masterSeenMs = shared.clock().wallMs();
        }
        retestSlavesIfMasterFails();
    }

    /** The master's fault may affect its successors too, even if their open connections work. */
    private void retestSlavesIfMasterFails() {
        boolean wasFailing = isMasterFailing;
        isMasterFailing = masterPort().filter(PortProbe::isFailing).isPresent();
        if (isMasterFailing && !wasFailing) {
            ports.forEach((target, port) -> {
                if (!target.equals(master)) {
                    port.reconnect();
                    port.wake();
                }
            });
        }
    }

    Optional<PortProbe> masterPort() {
        return Optional.ofNullable(master).map(ports::get);
    }

    Stream<PortProbe> ports() {
        return ports.values().stream();
    }

    private Optional<Observation> ofMaster() {
        return masterPort().map(PortProbe::latest);
    }

    private boolean lacksMaster() {
        return master == null
                || ofMaster().filter(port -> port.result() == ProbeResult.NO_MASTER).isPresent();
    }

    /** Returns what a client on this node would experience; empty if this node cannot tell. */
    Optional<Observation> result() {
        if (!lacksMaster()) {
            return ofMaster();
        }
        if (masterSeenNs.isEmpty()) {
            return Optional.empty();
        }
        // After a hand-over, the route and the new master's result can each be one interval old.
        boolean isConfirmed =
                routeNs - masterSeenNs.getAsLong()
                        > PortProbe.INTERVAL.toNanos() + FailureStreak.CONFIRM_NS;
        Observation pending = Observation.notProbed(group);
        return Optional.of(
                isConfirmed ? pending.with(ProbeResult.NO_MASTER, "", masterSeenMs) : pending);
    }

    @Override
    public void close() {
        ports().forEach(PortProbe::close);
    }
}
