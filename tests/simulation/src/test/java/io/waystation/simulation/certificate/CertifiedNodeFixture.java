package io.waystation.simulation.certificate;

import static io.waystation.simulation.certificate.CertifiedNodes.PATH;
import static io.waystation.simulation.certificate.CertifiedNodes.send;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;

import io.waystation.internal.tls.TlsIdentity;
import io.waystation.simulation.embedded.NodeApi;
import io.waystation.wire.Credentials;
import io.waystation.wire.net.RemotingChannel;
import io.waystation.wire.net.RemotingOptions;
import io.waystation.wire.net.TlsOptions;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.api.parallel.ResourceLock;

import java.nio.file.Path;
import java.util.Optional;

/**
 * Starts one standalone node that requires certificates for the tests of a subclass. They restore
 * the rules that they change. Subclasses share the fields, so the lock runs them and their tests
 * one at a time.
 */
@Execution(ExecutionMode.CONCURRENT)
@ResourceLock("certified-node")
abstract class CertifiedNodeFixture {
    @TempDir static Path directory;
    static CertifiedNodes node;

    @BeforeAll
    static void start() throws Exception {
        node = new CertifiedNodes(directory, 1);
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    static RemotingChannel connect(TlsOptions tls) {
        return node.connect(node.broker(true), new RemotingOptions().tls(tls));
    }

    static RemotingChannel connect(TlsOptions tls, String user, String secret) {
        Optional<Credentials> keys = Optional.of(new Credentials(user, secret));
        return node.connect(
                node.broker(true), new RemotingOptions().tls(tls).credentials(() -> keys));
    }

    static TlsOptions shop() throws Exception {
        return node.presenting(node.company.issue("shop"));
    }

    static JsonNode test(byte[] file) throws Exception {
        return node.api().upload(PATH + "/test", file);
    }

    static void upload(byte[] list) throws Exception {
        node.api().upload(PATH + "/revocation-lists", list);
    }

    static TestAuthority trusted(String name) throws Exception {
        TestAuthority authority = TestAuthority.root(name);
        node.api().upload(PATH + "/authorities", authority.pem());
        return authority;
    }

    static void assertContains(String expected, @Nullable String text) {
        assertTrue(String.valueOf(text).contains(expected), text);
    }

    static void assertRejected(String expected, Executable change) {
        assertContains(expected, assertThrows(NodeApi.Refused.class, change).getMessage());
    }

    /** Asserts that the test and the broker's port refuse a certificate at the same step. */
    static void assertFails(String step, TlsIdentity identity) throws Exception {
        assertEquals(step, test(TestAuthority.pem(identity)).path("failedStep").asText());
        assertContains(
                "16 the client certificate failed the " + step,
                send(connect(node.presenting(identity)), "orders"));
    }
}
