package io.waystation.webapp.tls;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.internal.tls.NodeTls;
import io.waystation.internal.tls.TlsIdentity;
import io.waystation.spi.WaystationException;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.util.List;

class ServerKeyTest {

    private final Path directory;

    ServerKeyTest(@TempDir Path directory) {
        this.directory = directory;
    }

    @Test
    void createsCertificateOnceAndReusesIt() throws Exception {
        Path tls = directory.resolve("console-tls");
        // Simulate the leftovers of a node that was killed while it created the certificate.
        Path leftover = Files.createDirectory(directory.resolve("console-tls.new"));
        Files.writeString(leftover.resolve("password"), "half");

        ServerKey key =
                ServerKey.ofNode(
                        NodeTls.disabled(),
                        SelfSignedCertificate.loadOrCreate(
                                tls, "n1", List.of("localhost", "127.0.0.1", "::1")));
        TlsIdentity created = key.current().get();
        TlsIdentity kept =
                SelfSignedCertificate.loadOrCreate(tls, "n2", List.of("elsewhere"))
                        .read("kept")
                        .identity();

        assertEquals(created.certificate(), kept.certificate());
        assertEquals("CN=n1", created.certificate().getSubjectX500Principal().getName());
        assertEquals(3, created.certificate().getSubjectAlternativeNames().size());
        created.certificate().verify(created.certificate().getPublicKey());
        assertTrue(key.fingerprint().matches("([0-9A-F]{2}:){31}[0-9A-F]{2}"));
        assertFalse(Files.exists(leftover));
    }

    @Test
    void reportsMissingKeyStore() throws IOException {
        Path password = Files.writeString(directory.resolve("password"), "any password");

        assertFailsWith("console.tls.keystore " + directory.resolve("none"), "none", password);
    }

    @Test
    void reportsMissingPasswordFile() {
        Path password = directory.resolve("none");

        assertFailsWith(password + " is missing", "own.p12", password);
    }

    @Test
    void reportsInvalidKeyStore() throws IOException {
        Path password = Files.writeString(directory.resolve("password"), "any password");
        Files.writeString(directory.resolve("own.p12"), "no key store at all");

        assertFailsWith(
                "console.tls.keystore " + directory.resolve("own.p12"), "own.p12", password);
    }

    @Test
    void reportsKeyStoreWithoutKey() throws Exception {
        Path password = Files.writeString(directory.resolve("password"), "any password");
        KeyStore empty = KeyStore.getInstance("PKCS12");
        empty.load(null, null);
        try (OutputStream out = Files.newOutputStream(directory.resolve("own.p12"))) {
            empty.store(out, "any password".toCharArray());
        }

        assertFailsWith("holds no key", "own.p12", password);
    }

    private void assertFailsWith(String expected, String keystore, Path password) {
        WaystationException error =
                assertThrows(
                        WaystationException.class,
                        () ->
                                ServerKey.configured(
                                        NodeTls.disabled(), directory.resolve(keystore), password));
        assertTrue(String.valueOf(error.getMessage()).contains(expected), error::getMessage);
    }
}
