package io.waystation.console;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.waystation.client.ClientOptions;
import io.waystation.client.Message;
import io.waystation.client.Producer;
import io.waystation.client.ProducerOptions;
import io.waystation.client.Waystation;
import io.waystation.internal.tls.CertificateIssuer;
import io.waystation.internal.tls.Pem;
import io.waystation.internal.tls.TlsIdentity;
import io.waystation.system.server.CommandLine;
import io.waystation.wire.net.TlsOptions;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Tests configuring client certificates in the browser. */
@Tag("full")
@Tag("console")
final class ClientCertificateConsoleTest {
    @TempDir private Path directory;

    @Test
    @CarriesOut(
            view = "Client certificates",
            value = {
                "SEE_CLIENT_CERTIFICATES",
                "TEST_CLIENT_CERTIFICATE",
                "SET_CERTIFICATE_MODE",
                "SET_CERTIFICATE_MAPPING",
                "ADD_CLIENT_CA",
                "REMOVE_CLIENT_CA",
                "UPLOAD_CRL",
                "REMOVE_CRL"
            })
    void requiresAndRevokesCertificates(TestInfo test) throws Exception {
        Browser.assumeInstalled();
        CertificateIssuer issuer = new CertificateIssuer(directory);
        TlsIdentity company = issuer.authority("Company CA", 100);
        TlsIdentity shop = issuer.issue(company, "shop", List.of(), 50);
        try (ConsoleNode node = ConsoleNode.start();
                Browser browser = Browser.open(node.url(), "en-US")) {
            ConsoleNode.setUp(browser, node.home());
            assertEquals(0, CommandLine.runOnNode(node.home(), "tls", "mode", "permissive").code());
            browser.go("/client-certificates");
            upload(
                    browser,
                    "#add-client-ca",
                    Files.writeString(directory.resolve("company.pem"), Pem.of(company.chain())));
            browser.seeText("#client-cas", "Company CA");
            test(browser, shop, "Refused at the step Mapping");
            browser.click("#certificate-mapping");
            browser.click("#mapping-field vaadin-radio-button:nth-of-type(6)");
            browser.click("#submit");
            browser.seeText("#mapping-summary", "Access keys only");
            test(browser, shop, "Accepted: CN=shop");

            require(browser, node, Files.writeString(directory.resolve("shop.pem"), shop.pem()));

            browser.go("/client-certificates");
            upload(browser, "#upload-crl", revoke(company, shop));
            browser.seeText("#revocation-lists", "Company CA");
            test(browser, shop, "Refused at the step Revocation");
            browser.picture("client-certificates");
            browser.rowAction("#revocation-lists", "CN=Company CA", "remove-crl");
            browser.click("#confirm");
            browser.seeTextGone("#revocation-lists", "Company CA");
            browser.click("#certificate-mode");
            browser.click("#mode vaadin-radio-button:nth-of-type(1)");
            browser.click("#submit");
            browser.seeText("#certificate-summary", "Off");
            browser.rowAction("#client-cas", "CN=Company CA", "remove-client-ca");
            browser.click("#confirm");
            browser.seeTextGone("#client-cas", "Company CA");
            AuditRecords.check(test, List.of(node.home()));
        }
    }

    private static void require(Browser browser, ConsoleNode node, Path keyStore) {
        TlsOptions tls =
                TlsOptions.trusting(node.home().resolve("data/tls/ca.pem"))
                        .presenting(keyStore, null);
        try (Waystation old =
                        Waystation.connect(
                                ClientOptions.of(node.nameServer()).clientId("old-till"));
                Waystation renewed =
                        Waystation.connect(ClientOptions.of(node.nameServer()).tls(tls))) {
            Producer plaintext = old.producer(ProducerOptions.group("tills").timeoutMs(30_000));
            plaintext.send(Message.of("orders", "before"));
            browser.click("#certificate-mode");
            browser.click("#mode vaadin-radio-button:nth-of-type(3)");
            browser.seeText("#refused-clients", "No TLS");
            browser.picture("client-certificates-preview");
            browser.click("#submit");
            browser.seeText("#certificate-summary", "Required");
            assertThrows(
                    RuntimeException.class, () -> plaintext.send(Message.of("orders", "refused")));
            renewed.producer(ProducerOptions.group("tills").timeoutMs(30_000))
                    .send(Message.of("orders", "after"));
            browser.go("/connections");
            browser.seeText("#connections", "Certificate CN=shop");
        }
    }

    private static void upload(Browser browser, String button, Path file) {
        browser.click(button);
        browser.upload("#upload", file);
        browser.seeText("#chosen-file", file.getFileName().toString());
        browser.click("#submit");
    }

    private static void test(Browser browser, TlsIdentity identity, String expected) {
        browser.click("#test-certificate");
        browser.typeArea("#pem-text", Pem.of(List.of(identity.certificate())));
        browser.click("#run-certificate-test");
        browser.seeText("#test-result", expected);
        browser.click("#submit");
        browser.seeGone("#test-result");
    }

    private Path revoke(TlsIdentity authority, TlsIdentity revoked) throws Exception {
        Path store = Files.write(directory.resolve("ca.p12"), authority.pkcs12("ca", "changeit"));
        Path list = directory.resolve("company.crl");
        Process keytool =
                new ProcessBuilder(
                                System.getProperty("java.home") + "/bin/keytool",
                                "-gencrl",
                                "-rfc",
                                "-alias",
                                "ca",
                                "-keystore",
                                store.toString(),
                                "-storepass",
                                "changeit",
                                "-id",
                                revoked.certificate().getSerialNumber().toString(),
                                "-file",
                                list.toString())
                        .redirectErrorStream(true)
                        .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                        .start();
        assertEquals(0, keytool.waitFor());
        return list;
    }
}
