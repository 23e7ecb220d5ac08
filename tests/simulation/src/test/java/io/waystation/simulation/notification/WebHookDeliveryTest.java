package io.waystation.simulation.notification;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import com.fasterxml.jackson.databind.JsonNode;

import io.waystation.internal.alarm.NodeAlarmSource;
import io.waystation.simulation.embedded.NodeApi;
import io.waystation.simulation.site.SiteNodes;
import io.waystation.spi.alarm.ReplicaAlarm;
import io.waystation.system.server.FastApiWebHook;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.zip.CRC32C;

/** Tests notifications from in-process nodes to a webhook on FastAPI. */
@Tag("full")
@Tag("security")
@Execution(ExecutionMode.CONCURRENT)
final class WebHookDeliveryTest {
    private static final String USER = "hook:p%40ss:word";
    private static final String FAULT_TEXT = "磁盘故障";
    private static final NodeAlarmSource FAULT =
            () -> List.of(new ReplicaAlarm("FAULT", "", 0, FAULT_TEXT));

    @Test
    void authorizesWithThePasswordInTheUrlAndNeverShowsIt(@TempDir Path directory)
            throws Exception {
        try (FastApiWebHook hook = new FastApiWebHook(directory.resolve("hook"));
                SiteNodes nodes = new SiteNodes(directory)) {
            nodes.startStandalone("a1");
            NodeApi api = nodes.administrator("a1");
            JsonNode unused = api.post("/settings", Map.of("WEB_HOOK", hook.url("hook:wrong")));
            SiteNodes.assertRefused("status 401", () -> api.post("/alarms/test", Map.of()));

            String shown =
                    api.post("/settings", Map.of("WEB_HOOK", hook.url(USER)))
                            .path("WEB_HOOK")
                            .asText();
            assertEquals(hook.url("hook:********"), shown);
            unused = api.post("/settings", Map.of("WEB_HOOK", shown + "?edited=1"));
            unused = api.post("/alarms/test", Map.of());
            assertEquals(List.of("Waystation: test notification"), hook.texts());
            assertFalse((api.get("/settings") + " " + api.get("/audit")).contains("ss:word"));
        }
    }

    @Test
    void reportsTheEndOfAnAlarmAfterARestart(@TempDir Path directory) throws Exception {
        try (FastApiWebHook hook = new FastApiWebHook(directory.resolve("hook"));
                SiteNodes nodes = new SiteNodes(directory)) {
            nodes.startStandalone("a1");
            Runnable unusedEnd = raise(nodes, hook, "a1");
            nodes.node("a1").kill();
            nodes.start("a1");
            awaitEvent(nodes, hook, "a1", "over: " + nodes.id("a1") + ": " + FAULT_TEXT);
        }
    }

    @Test
    void anotherNodeReportsTheEndOfAnAlarm(@TempDir Path directory) throws Exception {
        try (FastApiWebHook hook = new FastApiWebHook(directory.resolve("hook"));
                SiteNodes nodes = new SiteNodes(directory)) {
            nodes.startInCluster("a1", "g1");
            nodes.startInCluster("a2", "g1");
            Runnable end = raise(nodes, hook, "a2");
            nodes.node("a1").kill();
            end.run();
            awaitEvent(nodes, hook, "a2", "over: " + nodes.id("a2") + ": " + FAULT_TEXT);
        }
    }

    @Test
    void aLockedNodeKeepsItsNotificationsUntilItHasTheKey(@TempDir Path directory)
            throws Exception {
        try (FastApiWebHook hook = new FastApiWebHook(directory.resolve("hook"));
                SiteNodes nodes = new SiteNodes(directory)) {
            nodes.startStandalone("a1");
            Runnable unusedEnd = raise(nodes, hook, "a1");
            nodes.node("a1").stop();
            Path keyFile = nodes.node("a1").data().resolveSibling("etc/secrets.keys");
            Path kept = Files.move(keyFile, directory.resolve("kept"));
            nodes.start("a1");
            NodeApi api = nodes.api("a1").asAdministrator();
            SiteNodes.assertRefused("cannot decrypt", () -> api.post("/alarms/test", Map.of()));
            nodes.await(
                    "the alarm about the waiting notifications",
                    () -> api.get("/alarms").toString().contains("NOTIFICATION_FAILED webhook"));

            Files.move(kept, keyFile);
            String node = " " + nodes.id("a1") + ": ";
            awaitEvent(
                    nodes,
                    hook,
                    "a1",
                    "begun: Stored secrets locked on"
                            + node
                            + "This node cannot decrypt the stored");
            awaitEvent(nodes, hook, "a1", "over:" + node + FAULT_TEXT);
        }
    }

    @Test
    void anotherNodeNotifiesInPlaceOfALockedOne(@TempDir Path directory) throws Exception {
        try (FastApiWebHook hook = new FastApiWebHook(directory.resolve("hook"));
                SiteNodes nodes = new SiteNodes(directory)) {
            for (String name : List.of("a1", "a2", "a3")) {
                nodes.startInCluster(name, "g1");
            }
            JsonNode _ =
                    nodes.administrator("a1").post("/settings", Map.of("WEB_HOOK", hook.url(USER)));
            for (String name : List.of("a2", "a3")) {
                Path marker = nodes.node(name).data().resolve("management/receivers");
                nodes.await("the webhook on " + name, () -> Files.exists(marker));
            }
            // A missing key would come from a3. A damaged value stays while the only voter is down.
            nodes.node("a2").stop();
            nodes.node("a1").kill();
            damageASecret(nodes.node("a2").data().resolve("metadata"));
            nodes.start("a2");

            awaitEvent(
                    nodes,
                    hook,
                    "a3",
                    "begun: Stored secrets locked on " + nodes.id("a2") + ": A stored secret");
        }
    }

    /** Swaps a character near the start of the webhook's ciphertext, and corrects the checksum. */
    private static void damageASecret(Path file) throws IOException {
        byte[] bytes = Files.readAllBytes(file);
        String text = new String(bytes, StandardCharsets.ISO_8859_1);
        int at = text.indexOf("$enc1$", text.indexOf("setting.WEB_HOOK")) + 50;
        bytes[at] = (byte) (bytes[at] == 'A' ? 'B' : 'A');
        CRC32C checksum = new CRC32C();
        checksum.update(bytes, 0, bytes.length - Integer.BYTES);
        ByteBuffer.wrap(bytes).putInt(bytes.length - Integer.BYTES, (int) checksum.getValue());
        Files.write(file, bytes);
    }

    /** Raises an alarm on a node, waits until a1 has reported it, and returns what ends it. */
    private static Runnable raise(SiteNodes nodes, FastApiWebHook hook, String node)
            throws Exception {
        JsonNode _ =
                nodes.administrator("a1").post("/settings", Map.of("WEB_HOOK", hook.url(USER)));
        Runnable end = nodes.node(node).install(NodeAlarmSource.class, FAULT);
        awaitEvent(nodes, hook, "a1", "begun: " + nodes.id(node) + ": " + FAULT_TEXT);
        return end;
    }

    private static void awaitEvent(
            SiteNodes nodes, FastApiWebHook hook, String sender, String event) throws Exception {
        String start = "Waystation, seen by " + nodes.id(sender) + ": " + event;
        nodes.await(start, () -> hook.texts().stream().anyMatch(text -> text.startsWith(start)));
    }
}
