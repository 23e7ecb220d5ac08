package io.waystation.simulation.site;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import com.fasterxml.jackson.databind.JsonNode;

import io.waystation.simulation.cluster.RawClient;
import io.waystation.wire.ResponseCode;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Drills "Two cities, three data centers" of {@code docs/concepts/layouts.md}. Site a has two rooms
 * in one city. The other city has its tie-breaker a5, and the mirror b1.
 */
@Tag("full")
@Tag("sites")
final class TwoCitiesTest {
    private final SiteNodes nodes;
    private final List<String> acknowledged = new ArrayList<>();
    private int sent;

    TwoCitiesTest(@TempDir Path directory) {
        nodes = new SiteNodes(directory);
    }

    @AfterEach
    void stop() throws IOException {
        nodes.close();
    }

    @Test
    void survivesTheLossOfEachDataCenterAndOfTheCity() throws Exception {
        install();
        assertServes("a1");

        loseAndRecover("a3", "a1", "a2");
        loseAndRecover("a1", "a3", "a4");
        loseAndRecover("a1", "a5", "b1");

        // The link is asynchronous, so only what it has mirrored outlasts the city.
        nodes.await("the mirror to catch up", this::isMirrored);
        kill("a1", "a2", "a3", "a4");
        assertFalse(nodes.accepts("b1"), "without a witness, the mirror waits for an operator");
        nodes.api("b1").post("/dr/failover", Map.of("to", "b"));
        assertServes("b1");

        restart("a1", "a2", "a3", "a4");
        nodes.api("b1").post("/dr/switchover", Map.of("to", "a"));
        assertServes("a1");
    }

    private void install() throws Exception {
        nodes.startInCluster("a1", "g1", Map.of("node.zone", "east"));
        nodes.startInCluster("a2", "g1", Map.of("node.zone", "east"));
        nodes.startInCluster("a3", "g1", Map.of("node.zone", "west"));
        nodes.startInCluster("a4", "g1", Map.of("node.zone", "west"));
        nodes.startInCluster("a5", "g1", Map.of("node.zone", "third", "node.roles", "nameserver"));

        nodes.api("a1").post("/cluster/repair", Map.of("belowMinZones", "degrade"));
        awaitResilience();
        nodes.startInCluster("b1", "g1", Map.of("node.zone", "remote"));
        JsonNode _ = nodes.join("b1", nodes.invite(Map.of()));
        nodes.awaitComplete();
    }

    private void loseAndRecover(String survivor, String... lost) throws Exception {
        kill(lost);
        assertServes(survivor);
        restart(lost);
    }

    private void kill(String... names) throws Exception {
        for (String name : names) {
            nodes.node(name).isolate();
        }
        for (String name : names) {
            nodes.node(name).kill();
        }
    }

    private void restart(String... names) throws Exception {
        for (String name : names) {
            nodes.start(name);
        }
        nodes.awaitComplete();
        awaitResilience();
    }

    private void awaitResilience() throws Exception {
        nodes.await(
                "a cluster that survives the loss of a zone",
                () -> {
                    JsonNode check = nodes.api("a1").get("/cluster/check");
                    if (!check.required("survivesZoneLoss").asBoolean()) {
                        throw new IllegalStateException(check.toString());
                    }
                    return true;
                });
    }

    private boolean isMirrored() {
        JsonNode link = nodes.api("a1").get("/dr").required(0);
        return link.required("state").asText().equals("mirroring")
                && link.required("lagBytes").asLong() == 0;
    }

    /** Sends through a node, and reads every message that was ever acknowledged back from it. */
    private void assertServes(String name) throws Exception {
        try (RawClient client = new RawClient(nodes.brokerAddress(name), 10_000)) {
            for (int i = 0; i < 20; i++) {
                nodes.await("a send through " + name, () -> send(client));
            }
            nodes.await(
                    "the last message at " + name,
                    () -> client.read("T", 0).containsValue(acknowledged.getLast()));
            assertEquals(
                    acknowledged,
                    client.read("T", 0).values().stream().filter(acknowledged::contains).toList());
        }
    }

    private boolean send(RawClient client) throws Exception {
        String body = "message " + sent++;
        return client.send("T", body).code() == ResponseCode.SUCCESS && acknowledged.add(body);
    }
}
