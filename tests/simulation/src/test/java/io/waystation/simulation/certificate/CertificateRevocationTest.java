package io.waystation.simulation.certificate;

import static io.waystation.simulation.certificate.CertifiedNodes.PATH;
import static io.waystation.simulation.certificate.CertifiedNodes.send;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.fasterxml.jackson.databind.JsonNode;

import io.waystation.internal.tls.TlsContexts;
import io.waystation.internal.tls.TlsFiles;
import io.waystation.internal.tls.TlsIdentity;
import io.waystation.jms.WaystationConnectionFactory;
import io.waystation.wire.net.RemotingChannel;
import io.waystation.wire.net.TlsOptions;

import org.bouncycastle.asn1.x509.CRLNumber;
import org.bouncycastle.asn1.x509.Extension;
import org.junit.jupiter.api.Test;

import java.math.BigInteger;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

import javax.jms.Connection;
import javax.jms.JMSException;
import javax.net.ssl.SSLContext;

/** Tests revocation lists, and what they do to open connections. */
final class CertificateRevocationTest extends CertifiedNodeFixture {
    @Test
    void revocationClosesConnectionsAndHoldsForResumedSessions() throws Exception {
        TestAuthority authority = trusted("Revoking CA");
        TlsIdentity identity = authority.issue("shop");
        // Only a full handshake asks for the trusted certificates.
        AtomicInteger handshakes = new AtomicInteger();
        SSLContext context =
                TlsContexts.create(
                        () -> Optional.of(identity),
                        () -> {
                            handshakes.incrementAndGet();
                            return TlsFiles.readCertificates("ca", node.trustStore);
                        });
        RemotingChannel open = connect(TlsOptions.of(context));
        RemotingChannel other = connect(node.presenting(authority.issue("shop")));
        assertEquals("OK", send(open, "orders"));
        assertEquals("OK", send(other, "orders"));
        assertEquals("OK", send(connect(TlsOptions.of(context)), "orders"));
        upload(authority.revoke(Instant.now(), identity));
        assertThrows(RuntimeException.class, () -> send(open, "orders"));
        assertContains("failed the revocation", send(connect(TlsOptions.of(context)), "orders"));
        assertEquals(1, handshakes.get(), "full handshakes");
        assertEquals("OK", send(other, "orders"));
    }

    /** A listener that waited for ever would hide that its application needs new credentials. */
    @Test
    void aJmsConnectionFailsOnceItHasBeenRefusedForTheTimeoutOfCalls() throws Exception {
        TestAuthority authority = trusted("JMS CA");
        TlsIdentity identity = authority.issue("shop");
        String url =
                "waystation://%s?connectTimeoutMs=60000&callTimeoutMs=200&trustStore=%s&keyStore=%s"
                        .formatted(
                                node.nodes.nameServer(), node.trustStore, node.keyStore(identity));
        CompletableFuture<JMSException> problem = new CompletableFuture<>();
        try (Connection connection = new WaystationConnectionFactory(url).createConnection()) {
            connection.setExceptionListener(problem::complete);
            upload(authority.revoke(Instant.now(), identity));
            JMSException failure = problem.get(60, TimeUnit.SECONDS);
            assertEquals("CONNECTION_FAILED", failure.getErrorCode());
            assertContains("revocation", failure.getMessage());
        }
    }

    @Test
    void aRootRevokesATrustedIntermediate() throws Exception {
        TestAuthority root = trusted("Root CA");
        TestAuthority issuing = root.intermediate("Issuing CA");
        node.api().upload(PATH + "/authorities", issuing.pem());
        TlsIdentity identity = issuing.issue("shop");
        assertEquals("OK", send(connect(node.presenting(identity)), "orders"));
        upload(root.revoke(Instant.now(), issuing.identity()));
        assertFails("revocation", identity);
    }

    @Test
    void aRevokedIntermediateTakesTheTrustedCasBelowItAlong() throws Exception {
        TestAuthority root = trusted("Tiered root");
        TestAuthority policy = root.intermediate("Policy CA");
        TestAuthority issuing = policy.intermediate("Tiered issuer");
        TlsIdentity identity = issuing.issue("shop");
        trustAlone(issuing);
        assertEquals("OK", send(connect(node.presenting(identity)), "orders"));
        upload(root.revoke(Instant.now(), policy.identity()));
        assertFails("revocation", identity);

        // Nothing links a client that omits the revoked CA to the root, until that CA is added.
        String gap = "issuer CN=Policy CA of the client CA";
        assertContains(gap, test(TestAuthority.pem(alone(identity))).toString());
        node.nodes.await("the alarm", () -> node.api().get("/alarms").toString().contains(gap));
        trustAlone(policy);
        assertFails("revocation", alone(identity));
        node.nodes.await("its end", () -> !node.api().get("/alarms").toString().contains(gap));

        assertRejected("remove CN=Tiered issuer first", () -> remove("Policy CA"));
        remove("Tiered issuer");
        remove("Policy CA");
        assertFails("revocation", identity);
    }

    @Test
    void aListOutlivesTheTrustInItsRoot() throws Exception {
        TestAuthority root = trusted("Former root");
        TestAuthority issuing = root.intermediate("Former issuer");
        trustAlone(issuing);
        upload(root.revoke(Instant.now(), issuing.identity()));
        remove("Former root");
        assertFails("revocation", alone(issuing.issue("shop")));
    }

    @Test
    void theLongestPathDoesNotHideARevocationAboveIt() throws Exception {
        TestAuthority root = trusted("Distant root");
        TestAuthority issuing = root.intermediate("Distant issuer");
        trustAlone(issuing);
        upload(root.revoke(Instant.now(), issuing.identity()));
        for (int level = 0; level < 8; level++) {
            issuing = issuing.intermediate("Level " + level);
        }
        assertEquals(
                "revocation",
                test(TestAuthority.pem(issuing.issue("shop"))).path("failedStep").asText());
    }

    @Test
    void theNumberOfAListCountsBeforeItsTime() throws Exception {
        TestAuthority authority = trusted("Counting CA");
        upload(authority.revoke(Instant.now().minusSeconds(60), numbered(256)));
        assertRejected("older", () -> upload(authority.revoke(Instant.now(), numbered(255))));
    }

    private static List<Extension> numbered(int number) throws Exception {
        return List.of(
                Extension.create(
                        Extension.cRLNumber, false, new CRLNumber(BigInteger.valueOf(number))));
    }

    private static TlsIdentity alone(TlsIdentity identity) {
        return new TlsIdentity(identity.key(), List.of(identity.certificate()));
    }

    private static void trustAlone(TestAuthority authority) throws Exception {
        node.api().upload(PATH + "/authorities", TestAuthority.pem(alone(authority.identity())));
    }

    private static void remove(String name) throws Exception {
        for (JsonNode each : node.api().get(PATH).path("authorities")) {
            if (each.path("subject").asText().equals("CN=" + name)) {
                node.api().delete(PATH + "/authorities/" + each.path("id").asText());
            }
        }
    }

    @Test
    void verifiesListsAndRaisesAnAlarmForAnOutdatedOne() throws Exception {
        TestAuthority authority = trusted("Slow CA");
        TlsIdentity revoked = authority.issue("shop");
        Instant past = Instant.now().minus(Duration.ofDays(3));
        assertRejected("signature", () -> upload(TestAuthority.root("Slow CA").revoke(past)));
        assertRejected(
                "not a trusted client CA", () -> upload(TestAuthority.root("Other").revoke(past)));
        assertRejected("no revocation list", () -> upload(authority.pem()));
        upload(authority.revoke(past, revoked));
        assertFails("revocation", revoked);
        node.nodes.await(
                "the alarm",
                () -> node.api().get("/alarms").toString().contains("CLIENT_CRL_OUTDATED"));
        assertRejected("older", () -> upload(authority.revoke(past.minusSeconds(60))));
        upload(authority.revoke(Instant.now(), revoked));
        node.nodes.await(
                "its end",
                () -> !node.api().get("/alarms").toString().contains("CLIENT_CRL_OUTDATED"));
    }
}
