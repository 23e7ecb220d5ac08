package io.waystation.simulation.site;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;

import io.waystation.internal.site.SiteGroups;
import io.waystation.management.monitoring.metrics.Measure;
import io.waystation.management.monitoring.metrics.PrimaryChange;
import io.waystation.management.monitoring.metrics.Timeline;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Compares the figures of the Sites page with what the test has sent, cut and stopped. */
@Tag("full")
@Tag("sites")
final class SiteFiguresTest {
    private SiteNodes nodes;

    @BeforeEach
    void create(@TempDir Path directory) {
        nodes = new SiteNodes(directory);
    }

    @AfterEach
    void stop() throws IOException {
        nodes.close();
    }

    @Test
    void lagAndLossMatchTheSendsBehindACutLink() throws Exception {
        nodes.startStandalone("a1", "b1");
        nodes.pair(Map.of());
        nodes.await("a send", () -> nodes.accepts("a1"));
        long startMs = System.currentTimeMillis();
        nodes.await("equal logs", () -> logEnd("a1") == logEnd("b1"));
        // Even without lag, an asynchronous link cannot prove that a failover loses nothing.
        awaitLink("a1", "a b mirroring async 0 unknown -1");
        awaitLink("b1", "a b mirroring async 0 unknown -1");
        assertEquals(List.of("a true [\"g1\"]", "b true [\"g1\"]"), siteNodes("a1"));

        nodes.cut();
        awaitLink("a1", "a b disconnected async 0 unknown -1");
        for (int i = 0; i < 5; i++) {
            assertTrue(nodes.accepts("a1"));
        }
        awaitLink("a1", "a b disconnected async 5 some 5");
        // The mirror knows only the lag at the last contact.
        awaitLink("b1", "a b disconnected async 0 unknown -1");
        assertEquals(List.of("a true [\"g1\"]", "b false []"), siteNodes("a1"));
        assertEquals(List.of("a false []", "b true [\"g1\"]"), siteNodes("b1"));
        nodes.await(
                "the difference of the logs",
                () -> link("a1").path("lagBytes").asLong() == logEnd("a1") - logEnd("b1"));
        nodes.await("a second of lag", () -> link("a1").path("lagSeconds").asDouble() >= 1);
        double lagMs = link("a1").path("lagSeconds").asDouble() * 1_000;
        assertTrue(lagMs <= System.currentTimeMillis() - startMs, "older than the sends");

        JsonNode loss = nodes.api("a1").get("/dr/loss", Map.of("to", "b"));
        assertEquals(5, loss.path("messages").asLong());
        assertTrue(loss.path("lagMs").asLong() >= 1_000, loss::toString);
        String preview =
                nodes.api("b1").get("/dr/failover", Map.of("to", "b")).at("/0/detail").asText();
        assertTrue(
                preview.matches(".*lacked 0 messages at the last contact, [1-9]\\d* s ago.*"),
                preview);
        assertFalse(preview.contains("position"), preview);
        loss = nodes.api("b1").get("/dr/loss", Map.of("to", "b"));
        assertEquals("false 0", loss.path("lossless") + " " + loss.path("messages"));
        long contactMs = loss.path("lastContactMs").asLong();
        assertTrue(
                startMs <= contactMs && contactMs <= System.currentTimeMillis() - 1_000,
                loss::toString);

        nodes.heal();
        awaitLink("a1", "a b mirroring async 0 unknown -1");
        awaitLink("b1", "a b mirroring async 0 unknown -1");
        nodes.await("a sample of the first epoch", () -> !epochs("b1").lines().isEmpty());
        nodes.api("a1").post("/dr/switchover", Map.of("to", "b"));
        awaitLink("a1", "b a mirroring async 0 unknown -1");
        nodes.await("a send at the new primary", () -> nodes.accepts("b1"));
        nodes.await("the charts' mark", () -> !PrimaryChange.in(epochs("b1")).isEmpty());
        assertEquals(
                List.of("g1 a b"),
                PrimaryChange.in(epochs("b1")).stream()
                        .map(each -> String.join(" ", each.group(), each.before(), each.primary()))
                        .toList());
        for (String node : List.of("a1", "b1")) {
            nodes.await(
                    "the event at " + node,
                    () ->
                            nodes.api(node)
                                    .get("/events")
                                    .findValuesAsText("kind")
                                    .equals(List.of("SITE_SWITCHOVER", "SITE_PAIRED")));
        }
    }

    private Timeline epochs(String node) {
        JsonNode history = nodes.api(node).get("/history", Map.of("last", "hour"));
        return new ObjectMapper().convertValue(history, Timeline.class).of(Measure.SITE_EPOCH);
    }

    private JsonNode link(String node) {
        return nodes.api(node).get("/dr").path(0);
    }

    private long logEnd(String node) {
        SiteGroups groups = nodes.node(node).service(SiteGroups.class).orElseThrow();
        return groups.list().getFirst().status().orElseThrow().committed().position();
    }

    private void awaitLink(String node, String expected) throws Exception {
        nodes.await(
                expected + " at " + node,
                () -> {
                    JsonNode link = link(node);
                    String shown =
                            Stream.of(
                                            "primary",
                                            "mirror",
                                            "state",
                                            "modeInForce",
                                            "lagMessages",
                                            "failoverLoss",
                                            "failoverLostMessages")
                                    .map(field -> link.path(field).asText())
                                    .collect(Collectors.joining(" "));
                    if (!shown.equals(expected)) {
                        throw new IllegalStateException(link.toString());
                    }
                    return true;
                });
    }

    /** Returns each node's site, whether it is reachable, and the groups that it leads. */
    private List<String> siteNodes(String observer) {
        return nodes.api(observer)
                .get("/dr/nodes")
                .valueStream()
                .map(node ->
                        "%s %s %s"
                                .formatted(
                                        node.path("site").asText(),
                                        node.path("reachable"),
                                        node.path("masterOf")))
                .sorted()
                .toList();
    }
}
