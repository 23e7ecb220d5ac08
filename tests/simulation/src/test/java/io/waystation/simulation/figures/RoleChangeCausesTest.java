package io.waystation.simulation.figures;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.databind.JsonNode;

import io.waystation.simulation.embedded.EmbeddedCluster;
import io.waystation.simulation.embedded.EmbeddedNode;
import io.waystation.simulation.embedded.NodeApi;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;

/** Changes a group's master in each way, and checks what the election history says. */
@Tag("full")
@Tag("simulation")
final class RoleChangeCausesTest {
    private static final String GROUP = "/broker-groups/g1";

    private EmbeddedCluster cluster;

    @AfterEach
    void stop() throws IOException {
        cluster.close();
    }

    @ParameterizedTest
    @CsvSource({"sync,LOST", "raft,REPLICAS"})
    void eachChangeNamesItsCause(String strategy, String failure, @TempDir Path directory)
            throws Exception {
        cluster =
                new EmbeddedCluster(
                        directory,
                        EmbeddedCluster.Shape.LISTED,
                        3,
                        Map.of("broker.strategy", strategy));

        String master = awaitStable();
        EmbeddedNode other =
                cluster.nodes.stream()
                        .filter(node -> !node.id().value().equals(master))
                        .findFirst()
                        .orElseThrow();
        api().post(GROUP + "/hand-over", Map.of("to", other.id().value()));
        awaitChange(master, "OPERATOR", "HANDED_OVER");

        String drained = awaitStable();
        api().post("/nodes/" + drained + "/drain", Map.of());
        awaitChange(drained, "DRAINED", "DRAINED");
        api().post("/nodes/" + drained + "/undrain", Map.of());

        EmbeddedNode stopped = node(awaitStable());
        stopped.stop();
        awaitChange(stopped.id().value(), "STOPPED", "STOPPED");
        assertEquals(Optional.empty(), stopped.start(Duration.ZERO));

        EmbeddedNode killed = node(awaitStable());
        killed.kill();
        awaitChange(killed.id().value(), failure, failure);
    }

    private NodeApi api() {
        return cluster.nodes.stream()
                .filter(EmbeddedNode::isRunning)
                .findFirst()
                .orElseThrow()
                .api();
    }

    private EmbeddedNode node(String id) {
        return cluster.nodes.stream()
                .filter(node -> node.id().value().equals(id))
                .findFirst()
                .orElseThrow();
    }

    /**
     * Waits until every replica can take over and the history is complete, and returns the master.
     */
    private String awaitStable() throws Exception {
        cluster.await(
                "a stable group",
                () -> {
                    JsonNode group = api().get(GROUP);
                    return group.path("replicas")
                                    .valueStream()
                                    .allMatch(replica ->
                                            replica.path("electable").asBoolean()
                                                    && replica.path("state")
                                                            .asText()
                                                            .matches("MASTER|SLAVE"))
                            && !newest().path("servedAt").asText().isEmpty()
                            && newest().path("master").equals(group.path("master"));
                });
        return api().get(GROUP).path("master").asText();
    }

    private void awaitChange(String before, String reason, String cause) throws Exception {
        cluster.await(
                reason,
                () -> {
                    JsonNode change = newest();
                    return change.path("before").asText().equals(before)
                            && change.path("reason").asText().equals(reason);
                });
        assertEquals(cause, newest().path("cause").asText());
    }

    private JsonNode newest() {
        return api().get(GROUP + "/history").path(0);
    }
}
