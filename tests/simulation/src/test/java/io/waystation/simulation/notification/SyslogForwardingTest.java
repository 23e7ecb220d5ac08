package io.waystation.simulation.notification;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;

import io.waystation.internal.tls.Pem;
import io.waystation.internal.tls.TlsIdentity;
import io.waystation.simulation.embedded.NodeApi;
import io.waystation.simulation.site.SiteNodes;
import io.waystation.system.server.DiskImage;
import io.waystation.system.server.RsyslogServer;
import io.waystation.system.server.RsyslogServer.Message;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** Tests audit forwarding from in-process nodes to a real rsyslog. */
@Tag("full")
@Tag("security")
@Execution(ExecutionMode.CONCURRENT)
final class SyslogForwardingTest {
    private static final String ANONYMOUS = "streamDriver.authMode=\"anon\"";
    private static final String SYSLOG = "/audit/syslog";
    private static final ObjectMapper JSON = new ObjectMapper();

    @Test
    void leavesNoGapWhenTheReceiverIsKilledMidStream(@TempDir Path directory) throws Exception {
        try (RsyslogServer syslog = new RsyslogServer(directory.resolve("syslog"), ANONYMOUS);
                SiteNodes nodes = new SiteNodes(directory)) {
            nodes.startStandalone("a1");
            NodeApi api = nodes.administrator("a1");
            audit(api, 500);
            JsonNode _ = api.put(SYSLOG, target(syslog));
            // By then the node has written the batch, and most of it is in the receiver's memory.
            nodes.await("the first records", () -> syslog.messages().size() >= 100);
            syslog.kill();
            Set<String> written = hashes(api);
            assertTrue(received(syslog).size() < written.size(), "the kill came too late");

            nodes.await("the alarm", () -> hasAlarm(api));
            JsonNode status = api.get(SYSLOG);
            assertEquals(written.size(), status.path("backlog").asInt());
            assertEquals(List.of("FAILING"), status.findValuesAsText("state"));

            syslog.restart();
            awaitDelivered(nodes, api);
            nodes.await("all records", () -> received(syslog).containsAll(written));
            nodes.await("the end of the alarm", () -> !hasAlarm(api));
        }
    }

    @Test
    void resumesAfterARestartAndAfterADiskRollback(@TempDir Path directory) throws Exception {
        try (RsyslogServer syslog = new RsyslogServer(directory.resolve("syslog"), ANONYMOUS);
                SiteNodes nodes = new SiteNodes(directory)) {
            nodes.startStandalone("a1");
            NodeApi api = nodes.administrator("a1");
            JsonNode _ = api.put(SYSLOG, target(syslog));
            awaitDelivered(nodes, api);
            String first = syslog.messages().getFirst().body();
            syslog.kill();
            audit(api, 20);
            nodes.node("a1").kill();
            Path management = nodes.node("a1").data().resolve("management");
            DiskImage earlier = DiskImage.of(management);
            syslog.restart();
            nodes.start("a1");
            NodeApi restarted = nodes.api("a1").asAdministrator();
            audit(restarted, 5);
            awaitDelivered(nodes, restarted);
            assertEquals(hashes(restarted), received(syslog));
            assertEquals(1, syslog.messages().stream().filter(m -> m.body().equals(first)).count());

            // The log loses its tail, but the position does not, so new records get old numbers.
            nodes.node("a1").stop();
            Path positions = management.resolve("syslog-positions");
            byte[] newer = Files.readAllBytes(positions);
            earlier.writeTo(management);
            Files.write(positions, newer);
            nodes.start("a1");
            NodeApi rolledBack = nodes.api("a1").asAdministrator();
            audit(rolledBack, 10);
            Set<String> written = hashes(rolledBack);
            nodes.await("the new records", () -> received(syslog).containsAll(written));
        }
    }

    @Test
    void anotherNodeSendsTheRecordsOfALostNode(@TempDir Path directory) throws Exception {
        try (RsyslogServer syslog = new RsyslogServer(directory.resolve("syslog"), ANONYMOUS);
                SiteNodes nodes = new SiteNodes(directory)) {
            for (String name : List.of("a1", "a2", "a3")) {
                nodes.startInCluster(name, "g1");
            }
            NodeApi lost = nodes.administrator("a1");
            NodeApi survivor = nodes.api("a3").asAdministrator();
            JsonNode _ = lost.put(SYSLOG, target(syslog));
            nodes.await(
                    "every node",
                    () -> {
                        JsonNode status = survivor.get(SYSLOG).path("nodes");
                        if (Collections.frequency(status.findValuesAsText("state"), "DELIVERING")
                                < 3) {
                            throw new IllegalStateException(status.toString());
                        }
                        return true;
                    });
            awaitDelivered(nodes, survivor);
            syslog.kill();
            audit(lost, 150);
            Set<String> written = hashes(lost);
            nodes.await("the copy", () -> hashes(survivor).containsAll(written));
            // This node is also the only voter, so the controller is lost with it.
            nodes.node("a1").kill();
            syslog.restart();

            nodes.await("all records", () -> received(syslog).containsAll(written));
            awaitDelivered(nodes, survivor);
            assertEquals("UNKNOWN", survivor.get(SYSLOG).findValuesAsText("state").getFirst());
        }
    }

    @Test
    void aLineBasedReceiverGetsEveryRecordOnceTheFramingIsCorrected(@TempDir Path directory)
            throws Exception {
        try (RsyslogServer syslog =
                        new RsyslogServer(
                                directory.resolve("syslog"),
                                ANONYMOUS,
                                "supportOctetCountedFraming=\"off\"");
                SiteNodes nodes = new SiteNodes(directory)) {
            nodes.startStandalone("a1");
            NodeApi api = nodes.administrator("a1");
            audit(api, 20);
            JsonNode unused = api.put(SYSLOG, target(syslog));
            awaitDelivered(nodes, api);
            assertTrue(syslog.messages().size() < 20);

            unused = api.put("/outbound", Map.of("authorities", syslog.authorityPem()));
            unused =
                    api.put(
                            SYSLOG,
                            with(with(target(syslog), "authorities", ""), "framing", "NEWLINE"));
            awaitDelivered(nodes, api);
            assertEquals(
                    hashes(api),
                    syslog.messages().stream()
                            .filter(message -> message.version() == 1)
                            .map(message -> body(message).path("hash").asText())
                            .collect(Collectors.toSet()));
        }
    }

    @Test
    void usersTextArrivesAsOneBoundedMessage(@TempDir Path directory) throws Exception {
        try (RsyslogServer syslog = new RsyslogServer(directory.resolve("syslog"), ANONYMOUS);
                SiteNodes nodes = new SiteNodes(directory)) {
            nodes.startStandalone("a1");
            NodeApi api = nodes.administrator("a1");
            JsonNode unused = api.post("/settings", Map.of("MAIL_USER", "张三 \"]\\ 12 <109>1 x"));
            SiteNodes.assertRefused(
                    "", () -> api.post("/settings", Map.of("MAIL_USER", "盘\n".repeat(5_000))));
            unused = api.put(SYSLOG, target(syslog));
            awaitDelivered(nodes, api);

            assertEquals(hashes(api), received(syslog));
            List<Message> changes =
                    syslog.messages().stream()
                            .filter(m -> m.id().equals("CHANGE_SETTINGS"))
                            .toList();
            Message done = changes.getFirst();
            assertEquals(
                    new Message(1, 13, 5, nodes.id("a1"), "waystation", done.id(), done.body()),
                    done);
            assertEquals("MAIL_USER=张三 \"]\\ 12 <109>1 x", body(done).path("after").asText());
            assertEquals(4, changes.getLast().severity());
            assertEquals("[\"after\"]", body(changes.getLast()).path("truncated").toString());
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"NORMAL", "NORMAL:-VERS-ALL:+VERS-TLS1.2"})
    void theTestNamesTheFailedStep(String protocols, @TempDir Path directory) throws Exception {
        String options =
                "streamDriver.authMode=\"x509/name\" permittedPeer=\"waystation\" gnutlsPriorityString=\"%s\""
                        .formatted(protocols);
        try (RsyslogServer syslog = new RsyslogServer(directory.resolve("syslog"), options);
                SiteNodes nodes = new SiteNodes(directory)) {
            nodes.startStandalone("a1");
            NodeApi api = nodes.administrator("a1");
            Map<String, Object> valid = presenting(syslog, "waystation");
            assertEquals("tls", failedStep(api, with(valid, "authorities", "")));
            assertEquals("tls", failedStep(api, with(valid, "serverName", "other.example")));
            // Depending on the protocol, the refusal arrives during the handshake or after it.
            for (Map<String, Object> refused :
                    List.of(target(syslog), presenting(syslog, "other"))) {
                assertTrue(Set.of("tls", "send", "confirm").contains(failedStep(api, refused)));
            }
            assertEquals(List.of(), syslog.messages());
            assertEquals("", failedStep(api, valid));
            assertEquals(List.of("TEST"), syslog.messages().stream().map(Message::id).toList());

            JsonNode _ = api.put(SYSLOG, valid);
            assertEquals("", failedStep(api, with(valid, "clientKey", "")), "the key is kept");
            awaitDelivered(nodes, api);
            String keyLine = String.valueOf(valid.get("clientKey")).lines().toList().get(1);
            assertFalse((api.get(SYSLOG) + " " + api.get("/audit")).contains(keyLine));
            syslog.kill();
            assertEquals("connect", failedStep(api, valid));
        }
    }

    private static Map<String, Object> target(RsyslogServer syslog) {
        return Map.of(
                "host",
                RsyslogServer.HOST,
                "port",
                syslog.port(),
                "authorities",
                syslog.authorityPem());
    }

    private static Map<String, Object> presenting(RsyslogServer syslog, String name) {
        TlsIdentity client = syslog.issue(name, List.of(name));
        String chain = Pem.of(client.chain());
        return with(
                with(target(syslog), "clientCertificate", chain),
                "clientKey",
                client.pem().replace(chain, ""));
    }

    private static Map<String, Object> with(Map<String, Object> fields, String name, String value) {
        Map<String, Object> changed = new HashMap<>(fields);
        changed.put(name, value);
        return changed;
    }

    private static String failedStep(NodeApi api, Map<String, Object> target) {
        return api.post(SYSLOG + "/test", target).path("failedStep").asText();
    }

    /** Writes audit records through a cheap request that fails. */
    private static void audit(NodeApi api, int records) {
        for (int i = 0; i < records; i++) {
            SiteNodes.assertRefused("Save a webhook", () -> api.post("/alarms/test", Map.of()));
        }
    }

    private static void awaitDelivered(SiteNodes nodes, NodeApi api) throws Exception {
        nodes.await("an empty backlog", () -> api.get(SYSLOG).path("backlog").asInt(-1) == 0);
    }

    private static boolean hasAlarm(NodeApi api) {
        return api.get("/alarms").findValuesAsText("subject").contains("AUDIT_FORWARDING");
    }

    private static Set<String> hashes(NodeApi api) {
        Set<String> all = new HashSet<>();
        for (int offset = 0; offset == all.size(); offset += 1_000) {
            all.addAll(
                    api.get("/audit", Map.of("offset", "" + offset, "limit", "1000"))
                            .findValuesAsText("hash"));
        }
        return all;
    }

    private static Set<String> received(RsyslogServer syslog) {
        return syslog.messages().stream()
                .map(message -> body(message).path("hash").asText())
                .collect(Collectors.toSet());
    }

    private static JsonNode body(Message message) {
        try {
            return JSON.readTree(message.body());
        } catch (JsonProcessingException e) {
            throw new AssertionError(message.toString(), e);
        }
    }
}
