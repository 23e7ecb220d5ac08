package io.waystation.simulation.certificate;

import static io.waystation.simulation.certificate.CertifiedNodes.send;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.wire.net.RemotingOptions;
import io.waystation.wire.net.TlsOptions;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Files;
import java.nio.file.Path;

/** Tests required certificates with forwarded sends, and on a node that restarts alone. */
@Tag("full")
@Tag("cluster")
final class CertificateRestartTest {
    @Test
    void aSlaveForwardsSendsAndRefusesClientsWithoutTheController(@TempDir Path directory)
            throws Exception {
        try (CertifiedNodes cluster = new CertifiedNodes(directory, 3)) {
            TlsOptions shop = cluster.presenting(cluster.company.issue("shop"));
            assertEquals(
                    "OK",
                    send(
                            cluster.connect(cluster.broker(false), new RemotingOptions().tls(shop)),
                            "orders"));

            int master = cluster.nodes.master();
            String address = cluster.broker(true);
            for (int i = 0; i < 3; i++) {
                cluster.nodes.kill(i);
            }
            cluster.nodes.start(master);
            assertRefused("certificate is required", cluster, address, TlsOptions.disabled());

            cluster.nodes.kill(master);
            Files.delete(cluster.nodes.node(master).data().resolve("metadata"));
            cluster.nodes.start(master);
            assertRefused("certificate is required", cluster, address, TlsOptions.disabled());
            assertRefused("not a trusted client CA", cluster, address, shop);
        }
    }

    private static void assertRefused(
            String reason, CertifiedNodes cluster, String address, TlsOptions tls) {
        String outcome = send(cluster.connect(address, new RemotingOptions().tls(tls)), "orders");
        assertTrue(outcome.contains(reason), outcome);
    }
}
