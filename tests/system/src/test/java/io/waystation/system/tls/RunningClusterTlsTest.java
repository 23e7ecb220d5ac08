package io.waystation.system.tls;

import static io.waystation.system.server.NodeKind.PROCESS;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.waystation.apiclient.ApiClient;
import io.waystation.client.ClientOptions;
import io.waystation.internal.tls.Pem;
import io.waystation.internal.tls.TlsIdentity;
import io.waystation.system.drill.PlannedLoad;
import io.waystation.system.drill.TestCluster;
import io.waystation.system.server.CommandLine;
import io.waystation.system.server.CommandLine.Outcome;
import io.waystation.system.wire.RawConnection;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Enables TLS and replaces the CA as {@code docs/tasks/tls.md} describes, on three running nodes
 * while a producer sends.
 */
@Tag("full")
@Tag("cluster")
class RunningClusterTlsTest {
    private static final String PASSWORD = "correct horse 7";
    private final TestCluster nodes =
            new TestCluster(
                    PROCESS,
                    1,
                    "sync",
                    Map.of(
                            "node.roles",
                            "nameserver,broker",
                            "console.tls",
                            "true",
                            "api.port",
                            "0"));
    private final Path data = nodes.home("n1").resolve("data");

    @AfterEach
    void stop() {
        nodes.close();
    }

    @Test
    void noSendFailsWhileTlsIsEnabledAndTheCompanyCaTakesOver(@TempDir Path directory)
            throws Exception {
        nodes.start();
        createAdministrator();
        nodes.awaitRoutes(1);
        nodes.run("n1", "topic", "create", "orders");
        TlsIdentity company = expiringAuthority(directory);
        Path imported = Files.write(directory.resolve("ca.p12"), company.pkcs12("ca", ""));
        String nameServers = nodes.cluster().nameServers();
        try (PlannedLoad load =
                        new PlannedLoad(
                                ClientOptions.of(nameServers).tls(nodes.cluster().clientTls()),
                                "orders");
                RawConnection plaintext = RawConnection.open(nameServers.split(";", 2)[0])) {
            load.awaitMore();
            administer("mode", "permissive");
            awaitAllNodes("mode", "permissive");
            assertEquals(0, plaintext.call(106, Map.of(), "").code());

            administer("mode", "enforcing");
            assertThrows(UncheckedIOException.class, () -> plaintext.call(106, Map.of(), ""));
            awaitAllNodes("mode", "enforcing");
            awaitAllNodes("routeExchange", "encrypted");
            load.awaitMore();

            administer("prepare-ca", "--import=" + imported);
            administer("activate-ca");
            awaitAllNodes("issuer", "CN=Company CA");
            assertEquals(Pem.of(company.chain()), nodes.execute("n1", "tls", "ca").out());
            try (ApiClient api = localApi()) {
                nodes.await(
                        "an expiry alarm for each node",
                        () ->
                                Collections.frequency(
                                                api.get("/alarms").findValuesAsText("kind"),
                                                "CERTIFICATE_ENDS")
                                        == 3);
            }

            nodes.cluster().awaitInSync(TestCluster.LIMIT);
            nodes.cluster().kill(nodes.master());
            load.awaitMore();
            load.check();
        }
    }

    /** Creates a CA with 20 of its 365 days left. A new one for 20 days would raise no alarm. */
    private static TlsIdentity expiringAuthority(Path directory) throws Exception {
        Path file = directory.resolve("company.p12");
        List<String> command =
                new ArrayList<>(
                        List.of(
                                Path.of(System.getProperty("java.home"), "bin/keytool").toString(),
                                "-dname",
                                "CN=Company CA",
                                "-keystore",
                                file.toString(),
                                "-storepass",
                                PASSWORD));
        command.addAll(
                List.of(
                        "-genkeypair -alias ca -keyalg EC -ext bc:c -ext ku:c=keyCertSign,cRLSign -startdate -345d -validity 365"
                                .split(" ")));
        assertEquals(0, new ProcessBuilder(command).inheritIO().start().waitFor());
        KeyStore store = KeyStore.getInstance(file.toFile(), PASSWORD.toCharArray());
        return new TlsIdentity(
                (PrivateKey) store.getKey("ca", PASSWORD.toCharArray()),
                List.of((X509Certificate) store.getCertificate("ca")));
    }

    private void awaitAllNodes(String field, String value) throws Exception {
        try (ApiClient api = localApi()) {
            nodes.await(
                    value,
                    () ->
                            Collections.frequency(
                                            api.get("/tls").path("nodes").findValuesAsText(field),
                                            value)
                                    == 3);
        }
    }

    private ApiClient localApi() throws IOException {
        return ApiClient.local(Files.readString(data.resolve("api-url")), data, TestCluster.LIMIT);
    }

    private void createAdministrator() throws IOException {
        try (ApiClient api = localApi()) {
            api.post(
                    "/set-up",
                    Map.of(
                            "code",
                            Files.readString(data.resolve("setup-code")),
                            "name",
                            "admin",
                            "password",
                            PASSWORD));
        }
    }

    private void administer(String... arguments) throws Exception {
        Path authorities =
                Stream.of("tls/ca.pem", "console-tls/certificate.pem")
                        .map(data::resolve)
                        .filter(Files::exists)
                        .findFirst()
                        .orElseThrow();
        List<String> command = new ArrayList<>(List.of(arguments));
        command.addFirst("tls");
        command.addAll(
                List.of(
                        "--user=admin",
                        "--console=" + Files.readString(data.resolve("api-url")),
                        "--console-ca=" + authorities));
        Outcome outcome =
                CommandLine.run(
                        Map.of("WAYSTATION_PASSWORD", PASSWORD),
                        "",
                        command.toArray(String[]::new));
        assertEquals(0, outcome.code(), outcome::err);
    }
}
