package io.waystation.simulation.certificate;

import static io.waystation.simulation.certificate.CertifiedNodes.PATH;
import static io.waystation.simulation.certificate.CertifiedNodes.SECRET;
import static io.waystation.simulation.certificate.CertifiedNodes.send;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.fasterxml.jackson.databind.JsonNode;

import io.waystation.internal.access.ClientAccess;
import io.waystation.nameserver.LocalNameServer;
import io.waystation.simulation.embedded.ApiPort;
import io.waystation.wire.RemotingCommand;
import io.waystation.wire.RequestCode;
import io.waystation.wire.net.RemotingChannel;
import io.waystation.wire.net.RemotingOptions;
import io.waystation.wire.net.TlsOptions;

import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.GeneralSubtree;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.asn1.x509.NameConstraints;
import org.junit.jupiter.api.Test;

import java.nio.charset.StandardCharsets;
import java.util.Map;

/** Tests the modes, the checks of a certificate, and its mapping to a client user. */
final class ClientCertificateTest extends CertifiedNodeFixture {
    @Test
    void aCertificateHasItsUsersPermissionsWithoutKeys() throws Exception {
        RemotingChannel channel = connect(shop());
        assertEquals("OK", send(channel, "orders"));
        assertContains("denied", send(channel, "denied"));
        JsonNode row =
                node.api()
                        .get(
                                "/connections",
                                Map.of("filter", ":" + channel.localAddress().getPort()))
                        .path("connections")
                        .path(0);
        assertEquals(
                "shop client CN=shop,O=Example",
                row.path("user").asText()
                        + " "
                        + row.path("certificate").asText()
                        + " "
                        + row.path("certificateSubject").asText());
    }

    @Test
    void keysMustBelongToTheCertificatesUser() throws Exception {
        assertEquals("OK", send(connect(shop(), "shop", SECRET), "orders"));
        assertContains("not signed", send(connect(shop(), "shop", "another secret"), "orders"));
        assertContains(
                "belongs to client user billing",
                send(
                        connect(node.presenting(node.company.issue("billing")), "shop", SECRET),
                        "orders"));
    }

    @Test
    void keysDoNotReplaceARequiredCertificateOnAnyPort() throws Exception {
        assertContains(
                "does not use TLS", send(connect(TlsOptions.disabled(), "shop", SECRET), "orders"));
        assertContains(
                "certificate is required",
                send(connect(node.anonymous(), "shop", SECRET), "orders"));
        try (LocalNameServer server =
                new LocalNameServer(
                        node.nodes.tls(0),
                        node.nodes.node(0).service(ClientAccess.class).orElseThrow())) {
            assertContains("does not use TLS", lookUp(server, TlsOptions.disabled()));
            assertContains("certificate is required", lookUp(server, node.anonymous()));
            assertEquals("OK", lookUp(server, shop()));
        }
    }

    private static String lookUp(LocalNameServer server, TlsOptions tls) {
        return CertifiedNodes.call(
                node.connect(server.endpoint(), new RemotingOptions().tls(tls)),
                RemotingCommand.request(RequestCode.GET_BROKER_CLUSTER_INFO));
    }

    @Test
    void namesTheStepThatFails() throws Exception {
        assertEquals(
                "parse",
                test("no certificate".getBytes(StandardCharsets.UTF_8))
                        .path("failedStep")
                        .asText());
        assertFails("chain", TestAuthority.root("Company CA").issue("shop"));
        assertFails("chain", new TestAuthority(node.company.issue("billing")).issue("shop"));
        assertFails("validity", node.company.issueExpired("shop"));
        assertFails(
                "usage",
                node.company.issue(
                        "shop",
                        Extension.create(
                                Extension.extendedKeyUsage,
                                false,
                                new ExtendedKeyUsage(KeyPurposeId.id_kp_serverAuth))));
        assertFails("mapping", node.company.issue("stranger"));
        assertFails("mapping", node.company.issue("(node)"));
        assertEquals(
                "shop",
                test(node.company.issue("shop").certificate().getEncoded()).path("user").asText());
    }

    private static Extension dns(String name) throws Exception {
        return Extension.create(
                Extension.subjectAlternativeName,
                false,
                new GeneralNames(new GeneralName(GeneralName.dNSName, name)));
    }

    @Test
    void appliesTheNameConstraintsOfATrustedCa() throws Exception {
        GeneralSubtree[] permitted = {
            new GeneralSubtree(new GeneralName(GeneralName.dNSName, "example.com"))
        };
        TestAuthority limited =
                TestAuthority.root(
                        "Limited CA",
                        Extension.create(
                                Extension.nameConstraints,
                                true,
                                new NameConstraints(permitted, null)));
        node.api().upload(PATH + "/authorities", limited.pem());
        assertEquals(
                "OK",
                send(
                        connect(node.presenting(limited.issue("shop", dns("shop.example.com")))),
                        "orders"));
        assertFails("chain", limited.issue("shop", dns("shop.example.org")));
    }

    @Test
    void mapsAnotherFieldThroughAPattern() throws Exception {
        RemotingChannel before = connect(shop());
        assertEquals("OK", send(before, "orders"));
        assertRejected(
                "one group",
                () -> node.api().put(PATH + "/mapping", Map.of("field", "dns", "pattern", ".*")));
        node.api()
                .put(
                        PATH + "/mapping",
                        Map.of("field", "dns", "pattern", "(\\w+)\\.example\\.com"));
        try {
            assertEquals(
                    "OK",
                    send(
                            connect(
                                    node.presenting(
                                            node.company.issue("other", dns("shop.example.com")))),
                            "orders"));
            assertFails("mapping", node.company.issue("shop", dns("shop.example.com.example.org")));
            node.nodes.await("the old connection to close", () -> !before.isOpen());
            node.api().put(PATH + "/mapping", Map.of("field", "none"));
            assertContains("no access key", send(connect(shop()), "orders"));
            assertEquals(
                    "OK",
                    send(
                            connect(node.presenting(node.company.issue("other")), "shop", SECRET),
                            "orders"));
        } finally {
            node.api().put(PATH + "/mapping", Map.of("field", "cn"));
        }
    }

    @Test
    void optionalAcceptsKeysAndPreviewsWhomRequiredRefuses() throws Exception {
        node.setMode("optional");
        try (ApiPort port = new ApiPort(node.nodes.node(0))) {
            port.signInAsAdministrator();
            RemotingChannel keyed = connect(node.anonymous(), "shop", SECRET);
            RemotingChannel certified = connect(shop());
            assertEquals("OK", send(keyed, "orders"));
            assertEquals("OK", send(certified, "orders"));
            assertContains(
                    "validity",
                    send(
                            connect(
                                    node.presenting(node.company.issueExpired("shop")),
                                    "shop",
                                    SECRET),
                            "orders"));
            String preview =
                    node.nodes
                            .node(0)
                            .execute("client-certificate", "mode", "required", "--dry-run");
            assertContains(":" + keyed.localAddress().getPort(), preview);
            assertFalse(preview.contains(":" + certified.localAddress().getPort()), preview);
            assertRejected(
                    "--force",
                    () -> node.nodes.node(0).execute("client-certificate", "mode", "required"));
            assertContains(
                    "Company CA",
                    node.nodes
                            .node(0)
                            .execute("client-certificate", "mode", "required", "--force"));
            assertThrows(RuntimeException.class, () -> send(keyed, "orders"));
            assertEquals("OK", send(certified, "orders"));
        } finally {
            node.setMode("required");
        }
    }

    @Test
    void theNodesOwnConnectionsContinueAndTlsStaysEnabled() throws Exception {
        node.nodes.createTopic("created-while-required", 1);
        assertRejected(
                "turn them off first",
                () -> node.api().put("/tls/mode", Map.of("mode", "disabled")));
        assertRejected(
                "not a CA",
                () ->
                        node.api()
                                .upload(
                                        PATH + "/authorities",
                                        TestAuthority.pem(node.company.issue("shop"))));
    }
}
