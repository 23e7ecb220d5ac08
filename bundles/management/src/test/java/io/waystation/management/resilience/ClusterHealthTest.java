package io.waystation.management.resilience;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.waystation.management.cluster.Node;
import io.waystation.management.connect.BrokerGroup;
import io.waystation.management.connect.Replica;
import io.waystation.management.resilience.ClusterHealth.State;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Optional;

final class ClusterHealthTest {
    private static final List<String> NAMES = List.of("a", "b", "c");
    private static final Optional<ResilienceReport> RESILIENT =
            Optional.of(new ResilienceReport(true, true, true, 3, NAMES, List.of()));

    @Test
    void isHealthyOnlyIfEverythingWasChecked() {
        ClusterHealth health = health(group(Replica.State.SLAVE, Replica.State.SLAVE));
        assertEquals(new ClusterHealth(3, 3, 1, 1, false), health);
        assertEquals(State.HEALTHY, health.state(true, RESILIENT));
        assertEquals(State.RUNNING, health.state(false, RESILIENT));
        assertEquals(State.RUNNING, health.state(true, Optional.empty()));
        assertEquals(State.UNKNOWN, health().state(true, RESILIENT));
    }

    @Test
    void aFailedReplicaDoesNotCountWhileTheInSyncSetStillNamesIt() {
        assertEquals(
                State.DEGRADED,
                health(group(Replica.State.SLAVE, Replica.State.STOPPED)).state(true, RESILIENT));
        assertEquals(
                State.CRITICAL,
                health(group(Replica.State.SILENT, Replica.State.SILENT)).state(true, RESILIENT));
    }

    private static ClusterHealth health(BrokerGroup... groups) {
        List<Node> nodes =
                NAMES.stream()
                        .map(
                                id ->
                                        new Node(
                                                id,
                                                id,
                                                List.of(),
                                                "",
                                                Node.State.UP,
                                                "",
                                                0,
                                                0,
                                                true,
                                                false,
                                                false,
                                                List.of(),
                                                List.of()))
                        .toList();
        return ClusterHealth.of(nodes, List.of(groups), List.of());
    }

    private static BrokerGroup group(Replica.State second, Replica.State third) {
        return new BrokerGroup(
                "g1",
                "sync",
                "0.0.1",
                "a",
                NAMES,
                NAMES,
                2,
                BrokerGroup.Knowledge.SETTLED,
                List.of(
                        replica("a", Replica.State.MASTER),
                        replica("b", second),
                        replica("c", third)));
    }

    private static Replica replica(String node, Replica.State state) {
        return new Replica(node, node, "", state, true, true, false, false, 0, 0, 0);
    }
}
