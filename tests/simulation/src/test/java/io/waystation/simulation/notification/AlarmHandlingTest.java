package io.waystation.simulation.notification;

import static io.waystation.simulation.site.SiteNodes.assertRefused;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;

import io.waystation.internal.alarm.NodeAlarmSource;
import io.waystation.simulation.embedded.ApiPort;
import io.waystation.simulation.embedded.EmbeddedCluster;
import io.waystation.simulation.embedded.EmbeddedNode;
import io.waystation.simulation.embedded.NodeApi;
import io.waystation.spi.alarm.ReplicaAlarm;
import io.waystation.system.server.FastApiWebHook;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** Tests acknowledgements, silences and planned restarts on in-process nodes. */
@Tag("full")
@Tag("security")
@Execution(ExecutionMode.CONCURRENT)
final class AlarmHandlingTest {
    private static final String SILENCES = "/alarms/silences";

    @Test
    void anAlarmAppearsOnceAndItsHandlingSurvivesTheLossOfANode(@TempDir Path directory)
            throws Exception {
        try (EmbeddedCluster cluster =
                        new EmbeddedCluster(directory, EmbeddedCluster.Shape.LISTED, 3, Map.of());
                ApiPort _ = new ApiPort(cluster.nodes.getFirst())) {
            EmbeddedNode first = cluster.nodes.getFirst();
            NodeApi other = cluster.nodes.getLast().api();
            cluster.await(
                    "a passing check",
                    () -> other.get("/cluster/check").path("passed").asBoolean());
            for (EmbeddedNode node : cluster.nodes) {
                Runnable _ =
                        node.install(
                                NodeAlarmSource.class,
                                () -> List.of(new ReplicaAlarm("FAULT", "", 0, "Broken")));
            }
            cluster.await("three occurrences", () -> fault(first.api()).path("places").size() == 3);

            first.execute("alarm", "acknowledge", "FAULT", "--comment", "ticket 7");
            assertTrue(first.execute("alarm", "list").contains("ACKNOWLEDGED"));
            String printed = first.execute("alarm", "silence", "FAULT", "--minutes", "60");
            assertTrue(printed.matches("(?s).*UNTIL\\R.* \\d{4}-\\S+Z\\s*"), printed);
            assertFalse(first.api().get("/cluster/check").path("passed").asBoolean());
            List<String> audited = cluster.admin().get("/audit").findValuesAsText("action");
            assertTrue(
                    audited.containsAll(List.of("ACKNOWLEDGE_ALARM", "SILENCE_ALARM")),
                    audited::toString);

            first.kill();
            cluster.await(
                    "the silence",
                    () ->
                            fault(other).path("state").asText().equals("SILENCED")
                                    && fault(other).path("places").size() == 2);
            assertEquals("ticket 7", fault(other).at("/acknowledgement/comment").asText());
        }
    }

    @Test
    void refusesInvalidRequests(@TempDir Path directory) throws Exception {
        try (EmbeddedCluster cluster =
                new EmbeddedCluster(directory, EmbeddedCluster.Shape.STANDALONE, 1, Map.of())) {
            NodeApi api = cluster.admin();
            assertRefused("a place or both", () -> api.post(SILENCES, Map.of("minutes", 1)));
            assertRefused(
                    "no alarm named DISC",
                    () -> api.post(SILENCES, Map.of("name", "DISC", "minutes", 1)));
            assertRefused("30 days", () -> api.post(SILENCES, Map.of("of", "n1", "minutes", 0)));
            assertRefused(
                    "30 days", () -> api.post(SILENCES, Map.of("of", "n1", "minutes", 43_201)));
            assertRefused("one line", () -> api.post(SILENCES, Map.of("of", "n\n1", "minutes", 1)));
            assertRefused("is active", () -> api.post("/alarms/DR_LAG/acknowledge", Map.of()));
            assertRefused("no silence", () -> api.delete(SILENCES + "/1"));
            Map<String, ?> valid = Map.of("of", "n1", "minutes", 60);
            for (int i = 0; i < 100; i++) {
                api.post(SILENCES, valid);
            }
            assertRefused("100 silences", () -> api.post(SILENCES, valid));

            api.delete(SILENCES + "/" + api.get(SILENCES).at("/0/id").asText());
            assertEquals(99, api.get(SILENCES).size());
        }
    }

    @Test
    void aRequestedRestartSendsANoticeInPlaceOfItsAlarm(@TempDir Path directory) throws Exception {
        try (FastApiWebHook hook = new FastApiWebHook(directory.resolve("hook"));
                EmbeddedCluster cluster =
                        new EmbeddedCluster(directory, EmbeddedCluster.Shape.LISTED, 3, Map.of())) {
            NodeApi api = cluster.admin();
            EmbeddedNode last = cluster.nodes.getLast();
            api.post("/settings", Map.of("WEB_HOOK", hook.url("hook:p%40ss:word")));
            api.post("/nodes/" + last.id() + "/restart", Map.of());
            cluster.await("the request", last::isRestartRequested);
            last.stop();
            cluster.await(
                    "the alarm",
                    () -> api.get("/alarms").findValuesAsText("name").contains("NODE_SILENT"));

            // A later and less urgent alarm shows that everything before it has been sent.
            Runnable _ =
                    cluster.nodes
                            .getFirst()
                            .install(
                                    NodeAlarmSource.class,
                                    () -> List.of(new ReplicaAlarm("FAULT", "", 0, "Broken")));
            cluster.await("the later alarm", () -> hook.texts().toString().contains("Broken"));

            List<String> texts =
                    hook.texts().stream().filter(text -> text.contains(last.id().value())).toList();
            assertEquals(1, texts.size(), texts::toString);
            assertTrue(
                    texts.getFirst().contains("notice: Planned restart by admin"), texts::toString);
        }
    }

    private static JsonNode fault(NodeApi api) {
        return api.get("/alarms/summary")
                .valueStream()
                .filter(alarm -> alarm.path("name").asText().equals("FAULT"))
                .findAny()
                .orElse(MissingNode.getInstance());
    }
}
