package io.waystation.simulation.topic;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;

import io.waystation.client.ClientOptions;
import io.waystation.client.Waystation;
import io.waystation.simulation.embedded.EmbeddedCluster;
import io.waystation.simulation.embedded.EmbeddedCluster.Shape;
import io.waystation.simulation.embedded.NodeApi;
import io.waystation.spi.NodeId;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/**
 * Loses a broker group after its deletion has checked it, and before it has confirmed the drain.
 */
@Tag("full")
@Tag("cluster")
final class GroupLostDuringDeletionTest {

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void onlyAForcedDeletionContinues(boolean force, @TempDir Path directory) throws Exception {
        try (EmbeddedCluster cluster =
                        new EmbeddedCluster(
                                directory, Shape.LISTED, 2, Map.of("broker.minInSync", "1"));
                Waystation client = Waystation.connect(ClientOptions.of(cluster.nameServer()))) {
            String voter = cluster.ids().getFirst();
            String host = cluster.ids().getLast();
            cluster.detectFailuresSlowly();
            cluster.handOverTo(voter);
            NodeApi api = cluster.admin();
            api.post("/broker-groups/g2/create", Map.of("members", List.of(host)));
            cluster.await("two masters", () -> client.admin().cluster().masters().size() == 2);

            // The group still responds to clients, but does not learn that it is draining.
            cluster.network().cut(new NodeId(voter), new NodeId(host));
            CompletableFuture<JsonNode> deletion =
                    CompletableFuture.supplyAsync(
                            () -> api.post("/broker-groups/g2/delete", Map.of("force", force)));
            cluster.await("the drain", () -> deletion.isDone() || isDraining(api));
            cluster.nodes.getLast().kill();

            if (force) {
                String steps = deletion.join().toString();
                assertTrue(steps.contains("cannot be counted and are discarded"), steps);
                assertEquals(List.of("g1"), groups(api));
            } else {
                assertInstanceOf(
                        NodeApi.Refused.class,
                        assertThrows(CompletionException.class, deletion::join).getCause());
                assertEquals(List.of("g1", "g2"), groups(api));
            }
        }
    }

    private static boolean isDraining(NodeApi api) {
        return api.get("/topology").findValuesAsText("draining").contains("true");
    }

    private static List<String> groups(NodeApi api) {
        return api.get("/topology").path("groups").findValuesAsText("name");
    }
}
