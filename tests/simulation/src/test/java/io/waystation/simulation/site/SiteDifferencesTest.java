package io.waystation.simulation.site;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;

import io.waystation.internal.tls.Pem;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Tests that the cluster check finds what would make clients fail at the other site. */
@Tag("full")
@Tag("sites")
@Execution(ExecutionMode.CONCURRENT)
final class SiteDifferencesTest {
    private final Path directory;
    private final SiteNodes nodes;

    SiteDifferencesTest(@TempDir Path directory) {
        this.directory = directory;
        nodes = new SiteNodes(directory);
    }

    @AfterEach
    void stop() throws IOException {
        nodes.close();
    }

    @Test
    void aMirrorWithAnotherTlsModeOrALostCaDoesNotSurviveASiteLoss() throws Exception {
        nodes.startStandalone("a1", "b1", "w1");
        nodes.pair(Map.of("mode", "sync"), "w1");
        awaitSurvival();

        enforceTls("a1");
        assertReported("a: enforcing");
        enforceTls("b1");
        awaitSurvival();

        awaitSameCaFile();
        nodes.api("b1").post("/tls/prepare-ca", Map.of());
        awaitSameCaFile();
        nodes.api("b1").post("/tls/activate-ca", Map.of());
        awaitSameCaFile();
        awaitSurvival();

        nodes.node("b1").kill();
        Files.move(nodes.node("b1").data(), directory.resolve("lost"));
        Files.createDirectory(nodes.node("b1").data());
        nodes.start("b1");
        nodes.awaitComplete();
        enforceTls("b1");
        awaitSameCaFile();
        assertReported("Site b has a new CA");

        nodes.api("b1").post("/dr/confirm-ca", Map.of());
        awaitSurvival();

        nodes.cut();
        assertReported("cannot be compared");
    }

    private void enforceTls(String node) {
        nodes.api(node).put("/tls/mode", Map.of("mode", "enforcing"));
    }

    private void assertReported(String finding) {
        for (String node : List.of("a1", "b1")) {
            JsonNode report = nodes.api(node).get("/cluster/check");
            assertFalse(report.path("survivesSiteLoss").asBoolean(), report::toString);
            assertTrue(report.toString().contains(finding), report::toString);
        }
    }

    private void awaitSurvival() throws Exception {
        nodes.await(
                "the check",
                () -> nodes.api("a1").get("/cluster/check").path("survivesSiteLoss").asBoolean());
    }

    private void awaitSameCaFile() throws Exception {
        nodes.await("both sites' CAs", () -> caFile("a1").equals(caFile("b1")));
    }

    private Set<X509Certificate> caFile(String node) {
        return Set.copyOf(Pem.certificates(nodes.api(node).get("/tls").path("trustPem").asText()));
    }
}
