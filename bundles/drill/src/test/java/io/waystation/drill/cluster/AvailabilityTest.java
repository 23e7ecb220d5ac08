package io.waystation.drill.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

import java.util.Arrays;
import java.util.List;
import java.util.Map;

class AvailabilityTest {

    private final Availability availability =
            new Availability(new ClusterPlan(3, 1, "sync", Map.of()));

    @Test
    void requiresMasterWithEnoughInSyncReplicas() {
        assertEquals(
                "no writable master: g1",
                availability.notWritable(
                        status(replica("n1", "slave", 3), replica("n2", "down", 0))));
        assertEquals(
                "no writable master: g1",
                availability.notWritable(
                        status(replica("n1", "master", 3, "n1"), replica("n2", "down", 0))));
        assertEquals("no writable master: g1", availability.notWritable(status()));
        assertEquals("", availability.notWritable(status(replica("n1", "master", 3, "n1", "n2"))));
    }

    @Test
    void ignoresDeposedMaster() {
        assertEquals(
                "no writable master: g1",
                availability.notWritable(
                        status(
                                replica("n1", "master", 3, "n1", "n2", "n3"),
                                replica("n2", "master", 4, "n2"))));
    }

    @Test
    void aReplicaThatIsDownIsNotInSync() {
        ReplicaStatus master = replica("n1", "master", 3, "n1", "n2", "n3");
        ReplicaStatus slave = replica("n2", "slave", 3);
        assertEquals("", availability.notInSync(status(master, slave, replica("n3", "slave", 3))));
        assertEquals(
                "not in sync: g1",
                availability.notInSync(status(master, slave, replica("n3", "down", 0))));
        assertEquals(
                "not in sync: g1",
                availability.notInSync(status(replica("n1", "master", 3, "n1"), slave)));
    }

    @Test
    void doesNotWaitForARemovedReplica() {
        ReplicaStatus master = replica("n1", "master", 3, "n1", "n2");
        assertEquals("", availability.notInSync(status(master, replica("n2", "slave", 3))));
    }

    private static ReplicaStatus replica(String node, String role, long term, String... inSync) {
        return new ReplicaStatus("g1", node, "127.0.0.1:1", role, term, List.of(inSync), 0);
    }

    private static ClusterStatus status(ReplicaStatus... replicas) {
        return new ClusterStatus(
                Arrays.stream(replicas)
                        .map(replica ->
                                new NodeStatus(
                                        replica.node(),
                                        "running",
                                        1,
                                        "127.0.0.1:1",
                                        List.of(replica)))
                        .toList());
    }
}
