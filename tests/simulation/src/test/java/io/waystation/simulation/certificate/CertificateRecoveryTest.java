package io.waystation.simulation.certificate;

import static io.waystation.simulation.certificate.CertifiedNodes.PATH;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;

import io.waystation.internal.tls.TlsIdentity;
import io.waystation.simulation.embedded.EmbeddedCluster;
import io.waystation.simulation.embedded.NodeApi;
import io.waystation.simulation.restore.Restores;
import io.waystation.simulation.site.SiteNodes;
import io.waystation.wire.net.Addresses;
import io.waystation.wire.net.IoThreads;
import io.waystation.wire.net.RemotingClient;
import io.waystation.wire.net.RemotingOptions;
import io.waystation.wire.net.RequestRouter;
import io.waystation.wire.net.TlsOptions;

import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Map;

/** Tests that required certificates and their revocations survive a failover and a restore. */
@Tag("full")
@Tag("sites")
final class CertificateRecoveryTest {
    @AutoClose private final IoThreads threads = new IoThreads("certificate-test", 1);
    private final TestAuthority company = TestAuthority.root("Company CA");
    private final TlsIdentity valid = company.issue("shop");
    private final TlsIdentity revoked = company.issue("shop");
    private final Path directory;

    CertificateRecoveryTest(@TempDir Path directory) throws Exception {
        this.directory = directory;
    }

    @Test
    void aMirrorEnforcesThemAfterAFailover() throws Exception {
        try (SiteNodes nodes = new SiteNodes(directory)) {
            nodes.startStandalone("a1", "b1");
            nodes.pair(Map.of());
            Path _ = enableTls(nodes.administrator("a1"));
            Path trust = enableTls(nodes.api("b1").asAdministrator());
            require(nodes.administrator("a1"));
            NodeApi mirror = nodes.api("b1").asAdministrator();
            nodes.await(
                    "the rules at the mirror",
                    () -> mirror.get(PATH).path("mode").asText().equals("required"));

            nodes.node("a1").kill();
            mirror.post("/dr/failover", Map.of("to", "b"));
            nodes.await("a send", () -> send(mirror, presenting(trust, valid)).equals("OK"));
            assertEnforced(mirror, trust);
        }
    }

    @Test
    void aRestoredClusterEnforcesThem() throws Exception {
        Map<String, Object> request;
        Path trust;
        try (EmbeddedCluster lost =
                new EmbeddedCluster(directory, EmbeddedCluster.Shape.STANDALONE, 1, Map.of())) {
            trust = enableTls(lost.admin());
            require(lost.admin());
            request = Restores.backUpNode(lost, directory.resolve("backup"));

            // A restore keeps the TLS mode of a cluster that has the backup's CA.
            lost.admin().put(PATH + "/mode", Map.of("mode", "off"));
            lost.admin().put("/tls/mode", Map.of("mode", "disabled"));
            assertContains(
                    "all clients would be refused",
                    Restores.preview(lost, request).path("obstacles").toString());
        }
        try (EmbeddedCluster fresh =
                new EmbeddedCluster(directory, EmbeddedCluster.Shape.LISTED, 3, Map.of())) {
            Restores.start(fresh, request);
            Restores.complete(fresh);
            fresh.await("a send", () -> send(fresh.admin(), presenting(trust, valid)).equals("OK"));
            assertEnforced(fresh.admin(), trust);
        }
    }

    /** Enables TLS, and returns a file with the CA that clients must trust. */
    private Path enableTls(NodeApi admin) throws Exception {
        JsonNode status = admin.put("/tls/mode", Map.of("mode", "permissive"));
        return write(status.path("trustPem").asText());
    }

    private void require(NodeApi admin) throws Exception {
        admin.post("/client-users", Map.of("accessKey", "shop", "topics", Map.of("*", "PUB")));
        admin.post("/access-control", Map.of("on", true));
        admin.upload(PATH + "/authorities", company.pem());
        admin.upload(PATH + "/revocation-lists", company.revoke(Instant.now(), revoked));
        admin.put(PATH + "/mode", Map.of("mode", "required"));
    }

    private void assertEnforced(NodeApi admin, Path trust) throws Exception {
        assertEquals("OK", send(admin, presenting(trust, valid)));
        assertContains("does not use TLS", send(admin, TlsOptions.disabled()));
        assertContains("certificate is required", send(admin, TlsOptions.trusting(trust)));
        assertContains("failed the revocation", send(admin, presenting(trust, revoked)));
        // The console reads topics over the nodes' own connections.
        assertContains("orders", admin.get("/topics").toString());
        String alarms = admin.get("/alarms").toString();
        assertFalse(alarms.contains("CLIENT_"), alarms);
    }

    private TlsOptions presenting(Path trust, TlsIdentity identity) throws Exception {
        return TlsOptions.trusting(trust).presenting(write(identity.pem()), null);
    }

    private Path write(String pem) throws Exception {
        return Files.writeString(Files.createTempFile(directory, "tls", ".pem"), pem);
    }

    /** Sends a message to the master, and returns "OK" or the reason of the failure. */
    private String send(NodeApi admin, TlsOptions tls) {
        for (JsonNode replica : admin.get("/broker-groups/g1").path("replicas")) {
            if (replica.path("state").asText().equals("MASTER")) {
                return CertifiedNodes.send(
                        new RemotingClient(
                                        threads,
                                        new RequestRouter(),
                                        new RemotingOptions().tls(tls))
                                .connect(Addresses.parse(replica.path("address").asText()), 60_000)
                                .join(),
                        "orders");
            }
        }
        return "no master";
    }

    private static void assertContains(String expected, String text) {
        assertTrue(text.contains(expected), text);
    }
}
