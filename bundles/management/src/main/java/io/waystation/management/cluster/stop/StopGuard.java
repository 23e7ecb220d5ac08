package io.waystation.management.cluster.stop;

import io.waystation.management.cluster.RestartCoordinator;
import io.waystation.management.cluster.stop.StopTurns.Intent;
import io.waystation.management.core.connect.BrokerGroup;
import io.waystation.management.core.connect.GroupReader;
import io.waystation.management.core.connect.Replica;
import io.waystation.management.core.feature.LocalNode;
import io.waystation.management.core.rpc.NodeCall;
import io.waystation.management.core.rpc.NodeCalls;
import io.waystation.management.core.rpc.NodeOutcomes;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/**
 * Decides when this node may stop: when no other node is down, catching up or stopping.
 * Thread-safe.
 */
public final class StopGuard {
    private static final NodeCall<String, Intent> INTENT =
            new NodeCall<>("node.stopIntent", String.class, Intent.class, Duration.ofSeconds(2))
                    .readOnly();

    private final LocalNode self;
    private final GroupReader reader;
    private final NodeCalls calls;
    private final RestartCoordinator restarts;
    private final StopTurns turns = new StopTurns(System::nanoTime);

    /**
     * The response to a request to stop.
     *
     * @param waitingFor the nodes that are down, catching up or stopping
     */
    public record Permit(boolean granted, List<String> waitingFor) {}

    /** Creates the guard, and lets the other nodes ask it. */
    public StopGuard(
            LocalNode self,
            GroupReader reader,
            NodeCalls calls,
            RestartCoordinator restarts,
            BooleanSupplier isStopping) {
        this.self = self;
        this.reader = reader;
        this.calls = calls;
        this.restarts = restarts;
        calls.serve(INTENT, _ -> isStopping.getAsBoolean() ? Intent.STOPPING : turns.intent());
    }

    /** Asks once whether this node may stop. Blocks for a few seconds at most. */
    Permit request() {
        return switch (turns.request(() -> intents().values(), this::isNeeded)) {
            case GRANTED -> new Permit(true, List.of());
            case SETTLING -> new Permit(false, List.of());
            case NEEDED -> new Permit(false, absent(reader.read().groups()).toList());
            case TAKEN ->
                    new Permit(
                            false,
                            intents().entrySet().stream()
                                    .filter(node -> node.getValue().mayHaveTurn())
                                    .map(Map.Entry::getKey)
                                    .toList());
        };
    }

    private Map<String, Intent> intents() {
        NodeOutcomes<Intent> outcomes = calls.callAll(others().toList(), INTENT, "");
        Map<String, Intent> intents = new TreeMap<>(outcomes.responses());
        outcomes.failures().forEach((node, failure) -> intents.put(node, Intent.after(failure)));
        return intents;
    }

    /** A node that neither reaches a controller leader nor serves a group is of no use. */
    private boolean isNeeded() {
        GroupReader.Reading reading = reader.read();
        boolean serves =
                reading.groups().stream()
                        .filter(group -> !group.master().isEmpty())
                        .flatMap(group -> group.replicas().stream())
                        .anyMatch(
                                replica -> replica.node().equals(self.id()) && isPresent(replica));
        return (reading.view() != null || serves) && absent(reading.groups()).findAny().isPresent();
    }

    private Stream<String> absent(List<BrokerGroup> groups) {
        return others().filter(node ->
                !restarts.isConnected(node)
                        || restarts.stopsInSeconds(node) > 0
                        || hasAbsentReplica(node, groups));
    }

    /** Returns whether a replica of a node is down or catching up. */
    static boolean hasAbsentReplica(String node, List<BrokerGroup> groups) {
        return groups.stream()
                .flatMap(group -> group.replicas().stream())
                .anyMatch(replica -> replica.node().equals(node) && !isPresent(replica));
    }

    private static boolean isPresent(Replica replica) {
        return replica.state() == Replica.State.MASTER
                || (replica.state() == Replica.State.SLAVE && replica.inSync());
    }

    private Stream<String> others() {
        return self.nodeIds().stream().filter(node -> !node.equals(self.id())).sorted();
    }
}
