package io.waystation.simulation.probe;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;

import io.waystation.drill.cluster.FreePorts;
import io.waystation.internal.access.OpenConnections;
import io.waystation.internal.health.ClientPortHealth;
import io.waystation.internal.tls.CertificateIssuer;
import io.waystation.management.service.Management;
import io.waystation.simulation.embedded.EmbeddedCluster;
import io.waystation.simulation.embedded.EmbeddedNode;
import io.waystation.spi.GroupName;

import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;

/** Tests what three embedded nodes conclude from probing each other's client ports. */
@Tag("full")
@Tag("cluster")
final class ClientProbesTest {
    @TempDir private Path directory;
    @AutoClose private EmbeddedCluster cluster;

    private void start(Map<String, String> settings) throws Exception {
        cluster = new EmbeddedCluster(directory, EmbeddedCluster.Shape.LISTED, 3, settings);
        awaitResult("AVAILABLE");
    }

    @Test
    void probesLeaveNoTraceAndNoticeACertificateForAnotherHost() throws Exception {
        CertificateIssuer issuer = new CertificateIssuer(directory);
        Path certificate = directory.resolve("node.pem");
        String valid = issuer.selfSigned("node", List.of("127.0.0.1"), 90).pem();
        String misnamed = issuer.selfSigned("node", List.of("other.example"), 90).pem();
        Files.writeString(certificate, valid);
        start(Map.of("tls.mode", "enforcing", "tls.certificate", certificate.toString()));
        cluster.admin().post("/client-users", Map.of("accessKey", "shop"));
        cluster.admin().post("/access-control", Map.of("on", true));
        cluster.await("a passing check", () -> get("/cluster/check").path("passed").asBoolean());

        EmbeddedNode third = cluster.nodes.get(2);
        ClientPortHealth ports =
                cluster.nodes.getFirst().service(ClientPortHealth.class).orElseThrow();
        Callable<Boolean> isReachable = () -> ports.isReachable(new GroupName("g1"), third.id());
        cluster.await("a probe of the third node", isReachable);

        // Only a starting node takes this certificate. Its peers accept it, but a client does not.
        third.stop();
        Files.writeString(certificate, misnamed);
        cluster.start(2);
        cluster.await("the alarm", () -> alarms().contains("CLIENT_PORT_UNREACHABLE"));
        assertTrue(get("/alarms").toString().contains("its TLS certificate was rejected"));
        assertFalse(get("/cluster/check").path("passed").asBoolean());
        cluster.await("equal logs", () -> logEnds().size() == 1);
        Set<String> before = logEnds();

        Files.writeString(certificate, valid);
        cluster.await("the valid certificate", isReachable);
        awaitResult("AVAILABLE");
        assertEquals(before, logEnds());
        assertTrue(metrics().contains("waystation_messages_in_total{broker_group=\"g1\"} 0"));
    }

    @Test
    void probeConnectionsAreNotListed() throws Exception {
        start(Map.of());
        for (EmbeddedNode node : cluster.nodes) {
            // A probe reveals no version. Any other connection does with its first request.
            cluster.await(
                    "no connection without a version",
                    () ->
                            node.services(OpenConnections.class).stream()
                                    .flatMap(each -> each.list().stream())
                                    .noneMatch(each -> each.version().isEmpty()));
        }
    }

    @Test
    void aMasterThatRefusesWritesIsAnOutageThatSurvivesARestart() throws Exception {
        start(Map.of("broker.minInSync", "3"));
        String master = get("/broker-groups/g1").path("master").asText();
        int slave = cluster.nodes.get(2).id().value().equals(master) ? 1 : 2;

        cluster.nodes.get(slave).stop();
        awaitResult("REFUSED");
        cluster.await("the alarm", () -> alarms().contains("GROUP_UNAVAILABLE"));
        assertFalse(alarms().contains("CLIENT_PORT_UNREACHABLE"));

        assertTrue(metrics().contains("waystation_group_available{broker_group=\"g1\"} 0"));

        cluster.start(slave);
        awaitResult("AVAILABLE");
        cluster.await("the end", () -> !get("/cluster/outages").get(0).path("ongoing").asBoolean());
        assertTrue(metrics().contains("waystation_group_available{broker_group=\"g1\"} 1"));
        for (EmbeddedNode node : cluster.nodes) {
            node.isolate();
            node.stop();
        }
        cluster.start(0);
        JsonNode outage = get("/cluster/outages").get(0);
        assertEquals("REFUSED", outage.path("cause").asText());
        assertTrue(outage.path("durationMs").asLong() >= 3_000, outage.toString());
    }

    @Test
    void anAddressThatWasNeverReachedIsNotProbed() throws Exception {
        start(Map.of());
        EmbeddedNode hidden = cluster.nodes.get(2);
        int port = FreePorts.allocate(1);
        hidden.stop();
        Files.writeString(
                hidden.data().resolveSibling("etc/waystation.properties"),
                "broker.advertisedPort=" + port + "\n",
                StandardOpenOption.APPEND);
        cluster.start(2);

        cluster.await(
                "a passing check that names the port",
                () -> {
                    JsonNode check = get("/cluster/check");
                    return check.path("passed").asBoolean()
                            && check.toString().contains(":" + port + " of group g1 is not probed");
                });
        JsonNode replica = get("/broker-groups/g1").path("replicas").get(2);
        assertEquals("SLAVE", replica.path("state").asText());
        assertFalse(replica.path("electable").asBoolean());
    }

    private void awaitResult(String result) throws Exception {
        cluster.await(
                result,
                () -> get("/cluster/probes").findValuesAsText("result").equals(List.of(result)));
    }

    private Set<String> logEnds() {
        return Set.copyOf(get("/broker-groups/g1").findValuesAsText("appended"));
    }

    private List<String> alarms() {
        return get("/alarms").findValuesAsText("kind");
    }

    private JsonNode get(String path) {
        return cluster.nodes.getFirst().api().get(path);
    }

    private String metrics() {
        return cluster.nodes
                .getFirst()
                .service(Management.class)
                .orElseThrow()
                .monitoring()
                .scrape();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void theLastOfThreeNodesRecordsTheOutage(boolean isMaster) throws Exception {
        start(Map.of());
        cluster.handOverTo(cluster.ids().get(isMaster ? 0 : 1));
        awaitResult("AVAILABLE");

        assertTheFirstNodeRecordsTheLossOfTheOthers();
    }

    @Test
    void anIdleMasterThatCannotCommitIsAnOutage() throws Exception {
        start(Map.of());
        cluster.handOverTo(cluster.ids().getFirst());
        cluster.await("all replicas", () -> get("/broker-groups/g1").path("inSync").size() == 3);

        // Without a controller, the master cannot remove the first slave from the in-sync set.
        cluster.network().cut(cluster.nodes.get(1).id(), cluster.nodes.get(2).id());
        cluster.network().cut(cluster.nodes.get(0).id(), cluster.nodes.get(1).id());
        cluster.network().cut(cluster.nodes.get(0).id(), cluster.nodes.get(2).id());

        assertTheFirstNodeRecordsTheLossOfTheOthers();
        assertTrue(get("/cluster/probes").toString().contains("REFUSED"));
    }

    @Test
    void aNodeThatHasNotYetSeenTheMasterRecordsTheOutage() throws Exception {
        start(Map.of());
        cluster.handOverTo(cluster.ids().get(1));
        cluster.nodes.getFirst().stop();
        cluster.start(0);
        awaitResult("AVAILABLE");

        assertTheFirstNodeRecordsTheLossOfTheOthers();
    }

    private void assertTheFirstNodeRecordsTheLossOfTheOthers() throws Exception {
        cluster.nodes.get(1).kill();
        cluster.nodes.get(2).kill();

        cluster.await(
                "an ongoing outage",
                () -> get("/cluster/outages").path(0).path("ongoing").asBoolean());
    }
}
