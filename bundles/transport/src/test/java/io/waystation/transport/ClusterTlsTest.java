package io.waystation.transport;

import static io.waystation.internal.tls.TlsPolicy.DISABLED;
import static io.waystation.internal.tls.TlsPolicy.ENFORCING;
import static io.waystation.transport.TlsNodes.await;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.internal.tls.CertificateInfo;
import io.waystation.internal.tls.CertificateIssuer;
import io.waystation.internal.tls.Pem;
import io.waystation.internal.tls.TlsIdentity;
import io.waystation.internal.tls.TlsStatus;
import io.waystation.internal.transport.NodeChannel;
import io.waystation.spi.NodeId;
import io.waystation.spi.WaystationException;
import io.waystation.transport.TlsNodes.Node;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;

import javax.security.auth.x500.X500Principal;

class ClusterTlsTest {
    private final Path directory;
    private final TlsNodes nodes;

    ClusterTlsTest(@TempDir Path home) throws IOException {
        // The key file is written beside this directory.
        Path directory = Files.createDirectory(home.resolve("data"));
        this.directory = directory;
        nodes = new TlsNodes(directory);
    }

    @AfterEach
    void stop() {
        nodes.close();
    }

    @Test
    void enablesAndDisablesOnRunningNodes() throws GeneralSecurityException {
        Node n2 = nodes.start("n2", DISABLED);
        Node n1 = nodes.start("n1", DISABLED);
        RecordingListener listener = new RecordingListener();
        n2.transport().open("test", listener);
        NodeChannel channel = n1.transport().open("test", new RecordingListener());
        listener.await("+n1");
        assertFalse(Files.exists(directory.resolve("n1")), "a node without TLS creates nothing");
        assertEquals(List.of("n2"), n1.status().unreported(), "nothing is shared in plaintext");

        n1.tls().admin().setMode(ENFORCING);

        await("n2 enforces", n2.tls()::isEnforced);
        assertEquals(n1.authority(), n2.authority());
        // The nodes reconnect twice: first so that n2 can obtain its certificate, and again once
        // both nodes have one.
        listener.await("+n1", "-n1", "+n1", "-n1", "+n1");
        String large = "x".repeat(1 << 20);
        await("sent", () -> channel.send(new NodeId("n2"), Cluster.text(large)));
        listener.await(lines -> lines.contains("n1: " + large));

        await(
                "n2's report",
                () ->
                        n1.status().nodes().stream()
                                        .filter(node -> node.mode().equals("enforcing"))
                                        .count()
                                == 2);
        TlsStatus status = n1.status();
        assertEquals("enforcing", status.mode());
        assertEquals(List.of(), status.unreported());
        assertDescribes(n1.authority(), status.authorities().getFirst());
        for (TlsStatus.NodeCertificates shown : status.nodes()) {
            Node owner = shown.node().equals("n1") ? n1 : n2;
            assertEquals(1, shown.certificates().size());
            assertDescribes(
                    owner.tls().identity().orElseThrow().certificate(),
                    shown.certificates().getFirst());
        }

        n2.tls().admin().setMode(DISABLED);
        await("n1 disables", () -> !n1.tls().isEnabled());
    }

    private static void assertDescribes(X509Certificate certificate, CertificateInfo shown)
            throws GeneralSecurityException {
        assertEquals(certificate.getSubjectX500Principal(), new X500Principal(shown.subject()));
        assertEquals(certificate.getNotAfter().toInstant().toEpochMilli(), shown.expiresMs());
        assertArrayEquals(
                MessageDigest.getInstance("SHA-256").digest(certificate.getEncoded()),
                HexFormat.ofDelimiter(":").parseHex(shown.fingerprint()));
    }

    @Tag("full")
    @Tag("node")
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void theAuthorityOfTheNodeThatEnablesTlsIsUsed(boolean isEnabledOnFounder) {
        Node n2 = nodes.start("n2", DISABLED);
        Node founder = nodes.start("n1", DISABLED);
        founder.tls().admin().createAuthority();
        X509Certificate exported = Pem.certificates(founder.status().trustPem()).getFirst();
        founder.tls().admin().createAuthority();
        assertFalse(founder.tls().isEnabled());

        (isEnabledOnFounder ? founder : n2).tls().admin().setMode(ENFORCING);

        await("both enforce", () -> founder.tls().isEnforced() && n2.tls().isEnforced());
        assertEquals(founder.authority(), n2.authority());
        assertEquals(isEnabledOnFounder, exported.equals(n2.authority()));
    }

    @Test
    @Tag("full")
    @Tag("node")
    void newAndOutdatedNodesAdoptTheClusterAuthority() {
        Node n3 = nodes.start("n3", ENFORCING);
        Node n2 = nodes.start("n2", DISABLED);
        X509Certificate first = n3.authority();
        await("n2 enrolls", () -> first.equals(n2.authority()));
        assertEquals("permissive", n2.status().mode());
        // n2 has no majority while it reconnects to present its new certificate.
        n2.links().await("+n3", "-n3", "+n3");
        Node n1 = nodes.start("n1", ENFORCING);
        await("n1 gives up its own CA", () -> first.equals(n1.authority()));
        nodes.stop("n1");
        await("a majority", () -> n2.status().unreported().equals(List.of("n1")));

        assertRefused("tls.mode=enforcing", () -> n2.tls().admin().setMode(DISABLED));
        assertRefused("No CA is prepared", n2.tls().admin()::activateAuthority);
        assertRefused(
                "not a CA",
                () -> n2.tls().admin().prepareAuthority(n2.tls().identity().orElseThrow()));
        n2.tls().admin().prepareAuthority(null);
        await("both are published", () -> Pem.certificates(n3.status().trustPem()).size() == 2);
        assertEquals(first, n3.authority());
        n3.tls().admin().activateAuthority();

        Node returned = nodes.start("n1", ENFORCING);
        await(
                "all have the new CA",
                () ->
                        n3.authority().equals(returned.authority())
                                && n3.authority().equals(n2.authority()));
        assertNotEquals(first, n3.authority());
    }

    @Test
    @Tag("full")
    @Tag("node")
    void keepsItsCertificateAcrossRestartsAndRenewsItInTime() {
        TlsIdentity issued = nodes.start("n1", ENFORCING).tls().identity().orElseThrow();
        nodes.stop("n1");
        Node node = nodes.start("n1", ENFORCING);
        assertEquals(issued, node.tls().identity().orElseThrow());

        nodes.clockOffset = Duration.ofDays(280);

        await("renewed", () -> !issued.equals(node.tls().identity().orElseThrow()));
        assertEquals(issued.chain().getLast(), node.authority());
    }

    @Test
    void refusesNodesWithAnotherAuthorityOrSecret() throws IOException {
        TlsIdentity company = new CertificateIssuer(directory).authority("company", 2);
        Path trust = Files.writeString(directory.resolve("trust.pem"), Pem.of(company.chain()));
        Path own =
                Files.writeString(
                        directory.resolve("own.pem"),
                        new CertificateIssuer(directory)
                                .issue(company, "node", List.of(), 2)
                                .pem());
        Path other =
                Files.writeString(
                        directory.resolve("other.pem"),
                        new CertificateIssuer(directory).selfSigned("other", List.of(), 2).pem());
        assertRefused(
                "not accepted by tls.trust",
                () -> nodes.start("n2", ENFORCING, other, trust, Cluster.SECRET));
        assertFalse(Files.exists(directory.resolve("n2")));
        Node n2 = nodes.start("n2", ENFORCING, own, trust, Cluster.SECRET);

        assertNotAdmitted("has no certificate", null, Cluster.SECRET);
        assertNotAdmitted("not accepted by tls.trust", other, Cluster.SECRET);
        assertNotAdmitted("cluster.secret", own, "a mistyped secret");

        Node n1 = nodes.start("n1", DISABLED, own, trust, Cluster.SECRET);
        await("admitted", n1.tls()::isEnabled);
        assertEquals(Pem.of(company.chain()), n2.status().trustPem());
    }

    private void assertNotAdmitted(String reason, Path certificate, String secret) {
        try (LogLines log = new LogLines()) {
            Node node = nodes.start("n1", DISABLED, certificate, null, secret);
            await(reason, () -> !log.with(reason).isEmpty() || node.tls().isEnabled());
            assertEquals(List.of(), node.status().authorities());
            nodes.stop("n1");
        }
    }

    @Test
    @Tag("full")
    @Tag("node")
    void reloadsAValidCertificateAndIgnoresAnExpiredOne() throws IOException {
        CertificateIssuer issuer = new CertificateIssuer(directory);
        TlsIdentity first = issuer.selfSigned("first", List.of(), 100);
        TlsIdentity second = issuer.selfSigned("second", List.of(), 100);
        Path file = Files.writeString(directory.resolve("node.pem"), first.pem());
        nodes.clockOffset = Duration.ofDays(10);
        Node node = nodes.start("n2", DISABLED, file, null, Cluster.SECRET);

        Files.writeString(file, issuer.selfSigned("old", List.of(), 1).pem());
        await(
                "reported",
                () -> node.status().nodes().getFirst().problem().code().equals("IDENTITY_EXPIRED"));
        assertEquals(first, node.tls().identity().orElseThrow());
        assertRefused("renew it", () -> nodes.start("n1", ENFORCING, file, null, Cluster.SECRET));

        Files.writeString(file, second.pem());
        await("reloaded", () -> second.equals(node.tls().identity().orElseThrow()));
        assertEquals("", node.status().nodes().getFirst().problem().toString());
    }

    @Test
    void opensFormat1AndRefusesANewerOne() throws IOException {
        String stored = Files.readString(Path.of("src/test/resources/tls-format-1.properties"));
        Path file = Files.createDirectory(directory.resolve("n1")).resolve("cluster.properties");
        Files.writeString(file, stored.replace("format=1", "format=2"));
        assertRefused("newer release", () -> nodes.start("n1", DISABLED));

        Files.writeString(file, stored);
        Node node = nodes.start("n1", DISABLED);

        assertTrue(node.tls().isEnforced());
        assertEquals("CN=Test fixture", node.authority().getSubjectX500Principal().getName());
    }

    @Test
    void aDamagedStateIsRestoredFromItsSecondCopyAndNeverDisablesTls() throws IOException {
        String stored = Files.readString(Path.of("src/test/resources/tls-format-1.properties"));
        Path file = Files.createDirectory(directory.resolve("n1")).resolve("cluster.properties");
        Files.writeString(file, "");
        assertRefused("waystation node reset", () -> nodes.start("n1", DISABLED));
        Files.writeString(file, stored);
        nodes.start("n1", DISABLED);
        nodes.stop("n1");

        Files.writeString(file, stored.substring(0, stored.length() / 2));
        Node node = nodes.start("n1", DISABLED);

        assertTrue(node.tls().isEnforced());
        assertEquals("CN=Test fixture", node.authority().getSubjectX500Principal().getName());
        assertEquals(
                Files.readString(file.resolveSibling("cluster.properties.copy")),
                Files.readString(file));
    }

    private static void assertRefused(String reason, Executable action) {
        String message = assertThrows(WaystationException.class, action).getMessage();
        assertTrue(message.contains(reason), message);
    }
}
