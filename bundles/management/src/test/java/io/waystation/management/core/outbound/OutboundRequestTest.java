package io.waystation.management.core.outbound;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.waystation.controller.KeyValues;
import io.waystation.internal.tls.CertificateIssuer;
import io.waystation.internal.tls.Pem;
import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;
import io.waystation.spi.text.Text;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.net.URI;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Map;

/** Tests the input and the stored form of the outbound settings. No server is contacted. */
final class OutboundRequestTest {
    private static Outbound resolve(String proxy, String bypass) {
        return new OutboundRequest(proxy, "ann", "hidden", bypass, "").resolve(Outbound.NONE);
    }

    @ParameterizedTest
    @CsvSource({
        "https://corp.test, false",
        "https://S3.Corp.test:9000, false",
        "https://mycorp.test, true",
        "https://192.0.2.7, false",
        "https://198.51.100.7, true",
        "https://[::1], false",
        "http://localhost:8080, false"
    })
    void bypassesDomainsNetworksAndLocalPlaintext(URI target, boolean isProxied) {
        assertEquals(
                isProxied,
                resolve("http://proxy.test:3128/", "*.corp.test,192.0.2.0/24\n::1")
                        .proxy()
                        .carries(target));
    }

    @ParameterizedTest
    @CsvSource({
        "proxy.test:3128, '', proxy",
        "http://proxy.test, '', proxy",
        "http://ann:hidden@proxy.test:1, '', proxy",
        "http://proxy.test:1, 10.*, bypass",
        "http://proxy.test:1, 10.0.0, bypass"
    })
    void namesTheInvalidField(String proxy, String bypass, String field) {
        Text error = assertThrows(ManagementException.class, () -> resolve(proxy, bypass)).text();
        assertEquals(field, error.field());
        assertFalse(error.toString().contains("hidden"));
    }

    @Test
    void keepsTheDocumentsOfFeatureLevel4() {
        Map<String, String> stored =
                Map.of(
                        "outbound.proxy.settings",
                        "{\"url\":\"http://p:1\",\"user\":\"ann\",\"bypass\":[\"corp\"]}",
                        "outbound.proxy.secret.password",
                        "\"hidden\"",
                        "outbound.authorities",
                        "\"PEM\"");
        Outbound outbound = Outbound.in(new KeyValues(1, stored, List.of()));
        assertEquals(
                new Outbound(resolve("http://p:1", "corp").proxy(), "hidden", "PEM"), outbound);
        assertEquals(stored, StoredOutbound.changes(outbound));
    }

    @Test
    void readsACertificateThatAnEditorHasReformatted(@TempDir Path directory) {
        List<X509Certificate> ca =
                new CertificateIssuer(directory).selfSigned("ca", List.of(), 1).chain();
        String pem = Pem.of(ca);

        for (String text :
                List.of(
                        pem,
                        pem.replace("\n", "\r\n") + "\r\n\r\n",
                        pem.replaceAll("[\\w+/]{40}", "$0\n"),
                        "\uFEFF" + pem,
                        pem.indent(2))) {
            assertEquals(ca, ClientTls.authorities(text), text);
        }
    }

    @Test
    void rejectsTextWithoutACompleteCertificate() {
        for (String text :
                List.of(
                        "ca.pem",
                        "-----BEGIN CERTIFICATE-----\nMIIB",
                        "-----BEGIN CERTIFICATE-----\nMIIB\n-----END CERTIFICATE-----")) {
            assertEquals(
                    Reason.INVALID,
                    assertThrows(ManagementException.class, () -> ClientTls.authorities(text))
                            .reason());
        }
    }
}
