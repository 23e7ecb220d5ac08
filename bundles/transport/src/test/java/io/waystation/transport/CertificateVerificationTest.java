package io.waystation.transport;

import static io.waystation.internal.tls.TlsPolicy.ENFORCING;
import static io.waystation.transport.TlsNodes.await;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.internal.tls.CertificateInfo;
import io.waystation.internal.tls.Pem;
import io.waystation.internal.tls.RouteEncryption;
import io.waystation.internal.tls.TlsFiles;
import io.waystation.internal.tls.TlsIdentity;
import io.waystation.internal.tls.TlsStatus;
import io.waystation.spi.WaystationException;
import io.waystation.transport.TlsNodes.Node;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Supplier;

/** Tests that certificates are verified before use, with CAs from OpenSSL, which also judges. */
@Tag("full")
@Tag("node")
class CertificateVerificationTest {
    private static final String CONSTRAINTS =
            "nameConstraints=critical,permitted;DNS:corp.example,permitted;IP:10.0.0.0/255.0.0.0";

    private final Path directory;
    private final TlsNodes nodes;

    CertificateVerificationTest(@TempDir Path home) throws IOException {
        // The key file is written beside this directory.
        Path directory = Files.createDirectory(home.resolve("data"));
        this.directory = directory;
        nodes = new TlsNodes(directory);
        nodes.advertised.put("n1", "10.0.0.1");
        nodes.advertised.put("n2", "n2.corp.example");
    }

    @AfterEach
    void stop() {
        nodes.close();
    }

    private void openssl(String arguments) throws Exception {
        Process process =
                new ProcessBuilder("sh", "-c", "openssl " + arguments)
                        .directory(directory.toFile())
                        .redirectErrorStream(true)
                        .start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertEquals(0, process.waitFor(), output);
    }

    /** Creates a certificate, which is self-signed if the issuer is empty, and returns its PEM. */
    private String create(String name, String issuer, String... extensions) throws Exception {
        Files.writeString(
                directory.resolve("openssl.cnf"),
                "[req]\ndistinguished_name=company\n[company]\nO=Company\n[used]\n"
                        + String.join("\n", extensions));
        openssl(
                "req -x509 -config openssl.cnf -extensions used -nodes -newkey ec -pkeyopt"
                        + " ec_paramgen_curve:P-256 -days 900 -subj '/CN=The %s' -keyout %s.key -out %s.crt"
                                .formatted(name, name, name)
                        + (issuer.isEmpty()
                                ? ""
                                : " -CA %s.crt -CAkey %s.key".formatted(issuer, issuer)));
        return read(name + ".key")
                + read(name + ".crt")
                + (issuer.isEmpty() ? "" : read(issuer + ".crt"));
    }

    private String read(String file) throws IOException {
        return Files.readString(directory.resolve(file));
    }

    private TlsIdentity authority(String ofRoot, String ofIssuer) throws Exception {
        String root = ofRoot.startsWith("basic") ? ofRoot : "basicConstraints=CA:true\n" + ofRoot;
        create("root", "", root);
        return TlsIdentity.parse(create("issuer", "root", "basicConstraints=CA:true", ofIssuer));
    }

    private void assertOpenSslAccepts(Node node, String check) throws Exception {
        Files.writeString(directory.resolve("ca.pem"), node.status().trustPem());
        Files.writeString(
                directory.resolve("chain.pem"),
                Pem.of(node.tls().identity().orElseThrow().chain()));
        openssl(
                "verify -purpose sslserver -CAfile ca.pem -untrusted chain.pem "
                        + check
                        + " chain.pem");
    }

    private static String problem(Node node) {
        return own(node).problem().toString();
    }

    private static TlsStatus.NodeCertificates own(Node node) {
        return node.status().nodes().stream()
                .filter(each -> each.node().equals(node.transport().self().value()))
                .findFirst()
                .orElseThrow();
    }

    private static void assertRefused(String reason, Executable action) {
        String message = assertThrows(WaystationException.class, action).getMessage();
        assertTrue(message.contains(reason), message);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aCaWithNameConstraintsWorks(boolean isRootConstrained) throws Exception {
        TlsIdentity company =
                isRootConstrained ? authority(CONSTRAINTS, "") : authority("", CONSTRAINTS);
        Node n2 = nodes.start("n2", ENFORCING);
        Node n1 = nodes.start("n1", ENFORCING);
        await("reported", () -> n1.status().unreported().isEmpty());
        await("one CA", () -> n1.authority().equals(n2.authority()));

        n1.tls().admin().prepareAuthority(company);
        n1.tls().admin().activateAuthority();

        await("n2 follows", () -> n2.authority().equals(company.chain().getLast()));
        assertOpenSslAccepts(n1, "-verify_ip 10.0.0.1");
        assertOpenSslAccepts(n2, "-verify_hostname n2.corp.example");
        assertEquals("", problem(n1) + problem(n2));
        assertEquals(List.of("n2.corp.example"), hosts(n2));

        nodes.stop("n1");
        nodes.advertised.put("n1", "moved.example");
        String problem = problem(nodes.start("n1", ENFORCING));
        assertTrue(problem.contains("do not permit moved.example"), problem);
    }

    private static List<String> hosts(Node node) {
        return CertificateInfo.of("", node.tls().identity().orElseThrow().chain()).hosts();
    }

    @Test
    void theAddressesOfAllNodesAreCheckedAgainAtActivation() throws Exception {
        TlsIdentity company = authority("", CONSTRAINTS);
        nodes.start("n3", ENFORCING);
        Node n2 = nodes.start("n2", ENFORCING);
        nodes.start("n1", ENFORCING);
        await("reported", () -> n2.status().nodes().size() == 3);
        n2.tls().admin().prepareAuthority(company);

        nodes.stop("n1");
        await("missed", () -> !n2.status().unreported().isEmpty());
        assertRefused("not connected: n1", n2.tls().admin()::activateAuthority);

        nodes.advertised.put("n1", "192.168.0.1");
        Node n1 = nodes.start("n1", ENFORCING);
        n1.tls().reportRoutes(() -> RouteEncryption.ENCRYPTED);
        await(
                "n1's new report",
                () -> n2.status().nodes().getFirst().routeExchange().equals("encrypted"));
        assertRefused("do not permit 192.168.0.1", n2.tls().admin()::activateAuthority);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    ''|nameConstraints=permitted;DNS:other.example|do not permit n2.corp.example
                    nameConstraints=excluded;DNS:corp.example|''|do not permit n2.corp.example
                    ''|nameConstraints=permitted;dirName:company|do not permit the names of CN=Waystation node n2
                    ''|extendedKeyUsage=clientAuth|lacks the extended key usage serverAuth
                    basicConstraints=CA:true,pathlen:0|''|do not allow the CAs below it
                    ''|1.2.3.4=critical,ASN1:NULL|critical extension
                    """)
    void aCaWhoseCertificatesClientsRefuseIsNotPrepared(String root, String issuer, String reason)
            throws Exception {
        TlsIdentity company = authority(root, issuer);
        Node node = nodes.start("n2", ENFORCING);

        assertRefused(reason, () -> node.tls().admin().prepareAuthority(company));

        assertEquals(1, node.status().authorities().size());
    }

    @Test
    void aRefusedCertificateIsReportedAndNeverReplacesAnAcceptedOne() throws Exception {
        create("root", "", "basicConstraints=CA:true");
        Path file = directory.resolve("node.pem");
        String wrong = create("wrong", "root", "subjectAltName=DNS:other.example");
        String right = create("right", "root", "subjectAltName=DNS:*.corp.example");
        Files.writeString(file, wrong);
        Node node = nodes.start("n2", ENFORCING, file, null, Cluster.SECRET);
        assertTrue(problem(node).contains("n2.corp.example"), problem(node));

        Files.writeString(file, right);
        await("accepted", () -> problem(node).isEmpty() && hosts(node).contains("*.corp.example"));

        Files.writeString(file, wrong);
        await("reported", () -> problem(node).contains("refuse it"));
        assertFalse(hosts(node).contains("other.example"));
    }

    @Test
    void theConsoleKeepsItsCertificateIfBrowsersRefuseTheNewOne() throws Exception {
        Path file = Files.writeString(directory.resolve("console.pem"), create("console", ""));
        Node node = nodes.start("n2", ENFORCING);
        Supplier<TlsFiles.Content> console =
                node.tls().watch("console.tls.keystore", new TlsFiles(file, null, null));
        TlsIdentity first = console.get().identity();
        assertEquals("", problem(node));

        Files.writeString(file, create("user", "", "extendedKeyUsage=clientAuth"));

        await("reported", () -> problem(node).contains("serverAuth"));
        assertEquals(first, console.get().identity());
    }
}
