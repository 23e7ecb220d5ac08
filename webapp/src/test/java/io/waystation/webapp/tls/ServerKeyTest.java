package io.waystation.webapp.tls;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.spi.WaystationException;
import io.waystation.spi.tls.NodeTls;
import io.waystation.spi.tls.TlsIdentity;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.util.List;

class ServerKeyTest {

    private final Path folder;

    ServerKeyTest(@TempDir Path folder) {
        this.folder = folder;
    }

    @Test
    void aNodeMakesItsCertificateOnceAndKeepsIt() throws Exception {
        Path tls = folder.resolve("console-tls");
        // As a node leaves it that was killed while it made one.
        Path leftover = Files.createDirectory(folder.resolve("console-tls.new"));
        Files.writeString(leftover.resolve("password"), "half");

        ServerKey key =
                ServerKey.ofNode(
                        NodeTls.disabled(),
                        SelfSignedCertificate.in(
                                tls, "n1", List.of("localhost", "127.0.0.1", "::1")));
        TlsIdentity made = key.current().get();
        TlsIdentity kept =
                SelfSignedCertificate.in(tls, "n2", List.of("elsewhere")).read("kept").identity();

        assertEquals(made.certificate(), kept.certificate());
        assertEquals("CN=n1", made.certificate().getSubjectX500Principal().getName());
        assertEquals(3, made.certificate().getSubjectAlternativeNames().size());
        made.certificate().verify(made.certificate().getPublicKey());
        assertTrue(key.fingerprint().matches("([0-9A-F]{2}:){31}[0-9A-F]{2}"));
        assertFalse(Files.exists(leftover));
    }

    @Test
    void namesTheSettingOfAKeyStoreThatIsNotThere() throws IOException {
        Path password = Files.writeString(folder.resolve("password"), "any password");

        assertTells("console.tls.keystore " + folder.resolve("none"), "none", password);
    }

    @Test
    void namesAPasswordFileThatIsNotThere() {
        Path password = folder.resolve("none");

        assertTells(password + " is missing", "own.p12", password);
    }

    @Test
    void namesTheSettingOfAFileThatIsNoKeyStore() throws IOException {
        Path password = Files.writeString(folder.resolve("password"), "any password");
        Files.writeString(folder.resolve("own.p12"), "no key store at all");

        assertTells("console.tls.keystore " + folder.resolve("own.p12"), "own.p12", password);
    }

    @Test
    void namesTheSettingOfAKeyStoreWithoutAKey() throws Exception {
        Path password = Files.writeString(folder.resolve("password"), "any password");
        KeyStore empty = KeyStore.getInstance("PKCS12");
        empty.load(null, null);
        try (OutputStream out = Files.newOutputStream(folder.resolve("own.p12"))) {
            empty.store(out, "any password".toCharArray());
        }

        assertTells("holds no key", "own.p12", password);
    }

    private void assertTells(String what, String keystore, Path password) {
        WaystationException told =
                assertThrows(
                        WaystationException.class,
                        () ->
                                ServerKey.configured(
                                        NodeTls.disabled(), folder.resolve(keystore), password));
        assertTrue(String.valueOf(told.getMessage()).contains(what), told::getMessage);
    }
}
