package io.waystation.drill.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

class ClusterFileTest {

    @TempDir private Path directory = Path.of("");

    @Test
    void survivesRoundTrip() {
        ClusterFile written =
                cluster(new ClusterPlan(3, 2, "sync", Map.of("store.flush", "async")));
        ClusterFile withProcess =
                written.with(written.node("n2").with(new NodeProcess(4711, 1234567890123L)));
        withProcess.write(directory);
        assertEquals(withProcess, ClusterFile.read(directory));
    }

    @Test
    void isReplacedAtomically() throws Exception {
        cluster(new ClusterPlan(1, 1, "single", Map.of())).write(directory);
        ClusterFile next = cluster(new ClusterPlan(3, 3, "async", Map.of()));
        next.write(directory);
        assertEquals(next, ClusterFile.read(directory));
        assertTrue(Files.notExists(directory.resolve("cluster.json.new")));
    }

    @Test
    void reportsMissingFileInvalidFileAndUnknownNode() throws Exception {
        ClusterException none =
                assertThrows(ClusterException.class, () -> ClusterFile.read(directory));
        assertTrue(
                String.valueOf(none.getMessage()).contains("cluster.json is missing"),
                none.getMessage());
        Files.writeString(ClusterFile.in(directory), "{\"nodes\": []");
        ClusterException truncated =
                assertThrows(ClusterException.class, () -> ClusterFile.read(directory));
        assertTrue(
                String.valueOf(truncated.getMessage()).contains("cannot be read"),
                truncated.getMessage());
        assertThrows(
                ClusterException.class,
                () -> cluster(new ClusterPlan(3, 3, "sync", Map.of())).node("n4"));
    }

    @Test
    void settingsNameEveryNodeAndGroup() {
        ClusterFile cluster =
                cluster(new ClusterPlan(4, 2, "sync", Map.of("store.flush", "async")));
        List<String> lines = cluster.settingsOf(cluster.node("n2")).lines().toList();
        assertTrue(lines.contains("node.id = n2"), lines::toString);
        assertTrue(lines.contains("broker.groups = g1@n1+n2+n3,g2@n2+n3+n4"), lines::toString);
        assertTrue(
                lines.contains(
                        "cluster.nodes = n1@127.0.0.1:1002,n2@127.0.0.1:1102,"
                                + "n3@127.0.0.1:1202,n4@127.0.0.1:1302"),
                lines::toString);
        assertTrue(lines.contains("broker.port = 1107"), lines::toString);
        assertTrue(lines.contains("store.flush = async"), lines::toString);
    }

    @Test
    void onlyNodesWithoutTheConsoleGetAnApiPort() {
        ClusterFile brokers =
                cluster(new ClusterPlan(2, 1, "sync", Map.of("node.roles", "nameserver,broker")));
        assertTrue(brokers.settingsOf(brokers.node("n1")).contains("api.port = 1004\n"));
        assertTrue(brokers.settingsOf(brokers.node("n2")).contains("api.port = 1104\n"));
        ClusterFile consoles = cluster(new ClusterPlan(2, 1, "sync", Map.of()));
        assertFalse(consoles.settingsOf(consoles.node("n1")).contains("api.port"));
    }

    @Test
    void aClusterOfTheFirstReleaseKeepsItsPorts() throws Exception {
        Files.writeString(
                ClusterFile.in(directory),
                """
                {"strategy": "sync", "groups": 2, "secret": "s", "settings": {},
                 "nodes": [{"node": "n1", "host": "127.0.0.1", "firstPort": 2000},
                           {"node": "n2", "host": "127.0.0.1", "firstPort": 2006}]}
                """);
        ClusterFile.read(directory).write(directory);
        assertEquals("127.0.0.1:2011", ClusterFile.read(directory).node("n2").broker(1));
    }

    @Test
    void assignsZonesRoundRobin() {
        ClusterFile cluster =
                cluster(new ClusterPlan(3, 1, "sync", Map.of("node.zone", "east,west")));
        for (String expected : List.of("n1 east", "n2 west", "n3 east")) {
            String[] parts = expected.split(" ", -1);
            String settings = cluster.settingsOf(cluster.node(parts[0]));
            assertTrue(settings.contains("node.zone = " + parts[1] + "\n"), settings);
        }
    }

    @Test
    void placesGroupsRoundRobin() {
        List<ClusterPlan.Group> groups = new ClusterPlan(2, 3, "sync", Map.of()).placement();
        assertEquals(List.of("n1", "n2"), groups.get(0).nodes());
        assertEquals(List.of("n2", "n1"), groups.get(1).nodes());
        assertEquals(List.of("n1", "n2"), groups.get(2).nodes());
        assertThrows(
                IllegalArgumentException.class, () -> new ClusterPlan(3, 1, "single", Map.of()));
    }

    private ClusterFile cluster(ClusterPlan plan) {
        List<ClusterNode> nodes =
                plan.nodeNames().stream()
                        .map(name ->
                                new ClusterNode(
                                        name,
                                        directory.resolve(name),
                                        ClusterNode.LOOPBACK,
                                        900 + 100 * Integer.parseInt(name.substring(1))))
                        .toList();
        return new ClusterFile(plan, "secret-of-this-cluster", nodes);
    }
}
