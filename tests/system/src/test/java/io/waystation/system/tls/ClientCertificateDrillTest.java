package io.waystation.system.tls;

import static io.waystation.system.server.NodeKind.PROCESS;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.apiclient.ApiClient;
import io.waystation.client.ClientOptions;
import io.waystation.internal.tls.CertificateIssuer;
import io.waystation.internal.tls.Pem;
import io.waystation.internal.tls.TlsIdentity;
import io.waystation.system.client.ClientVersion;
import io.waystation.system.drill.PlannedLoad;
import io.waystation.system.drill.TestCluster;
import io.waystation.system.server.CommandLine;
import io.waystation.wire.net.TlsOptions;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;

/** Kills the master of three real nodes under a client that has a certificate and no keys. */
@Tag("full")
@Tag("drills")
class ClientCertificateDrillTest {
    private static final String PASSWORD = "correct horse 7";

    private final TestCluster nodes =
            new TestCluster(
                    PROCESS, 1, "sync", Map.of("node.roles", "nameserver,broker", "api.port", "0"));
    private final Path data = nodes.home("n1").resolve("data");

    @AfterEach
    void stop() {
        nodes.close();
    }

    @Test
    void noSendFailsOrIsLostWhileCertificatesAreRequired(@TempDir Path directory) throws Exception {
        CertificateIssuer issuer = new CertificateIssuer(directory);
        TlsIdentity company = issuer.authority("Company CA", 100);
        Path shop =
                Files.writeString(
                        directory.resolve("shop.pem"),
                        issuer.issue(company, "shop", List.of(), 50).pem());
        nodes.start();
        nodes.awaitRoutes(1);
        nodes.run("n1", "topic", "create", "orders");
        requireCertificates(
                Files.writeString(directory.resolve("company.pem"), Pem.of(company.chain())));
        Path authorities = Files.copy(data.resolve("tls/ca.pem"), directory.resolve("ca.pem"));
        String nameServers = nodes.cluster().nameServers();

        try (PlannedLoad load =
                new PlannedLoad(
                        ClientOptions.of(nameServers)
                                .tls(TlsOptions.trusting(authorities).presenting(shop, null)),
                        "orders")) {
            load.awaitMore();
            nodes.cluster().awaitInSync(TestCluster.LIMIT);
            String master = nodes.master();
            nodes.cluster().kill(master);
            load.awaitMore();
            nodes.cluster().start(List.of(master), TestCluster.LIMIT);
            nodes.cluster().awaitInSync(TestCluster.LIMIT);
            load.awaitMore();
            load.check();
            nodes.run(master, "topic", "create", "by-the-local-command-line");
        }
        String refusal =
                CommandLine.runInProcess(
                                "topic",
                                "list",
                                "--timeout=60",
                                "--nameserver=" + nameServers,
                                "--ca=" + authorities)
                        .err();
        assertTrue(refusal.contains("client certificate is required"), refusal);
        String rocket =
                RocketTlsClient.run(
                        ClientVersion.V5_5_0,
                        nameServers,
                        authorities,
                        "-Dtls.client.certPath=" + shop,
                        "-Dtls.client.keyPath=" + shop);
        assertTrue(rocket.contains("received 1"), rocket);
    }

    private void requireCertificates(Path authority) throws Exception {
        String url = Files.readString(data.resolve("api-url"));
        try (ApiClient local = ApiClient.local(url, data, TestCluster.LIMIT)) {
            local.post(
                    "/set-up",
                    Map.of(
                            "code",
                            Files.readString(data.resolve("setup-code")),
                            "name",
                            "admin",
                            "password",
                            PASSWORD));
        }
        try (ApiClient api = ApiClient.of(url, "admin", PASSWORD, TestCluster.LIMIT)) {
            api.post(
                    "/client-users",
                    Map.of(
                            "accessKey",
                            "shop",
                            "topics",
                            Map.of("*", "PUB|SUB"),
                            "groups",
                            Map.of("*", "SUB")));
            api.post("/access-control", Map.of("on", true));
            api.upload("/client-certificates/authorities", authority);
            api.put("/tls/mode", Map.of("mode", "permissive"));
            nodes.await(
                    "TLS on all nodes",
                    () ->
                            Collections.frequency(
                                            api.get("/tls").path("nodes").findValuesAsText("mode"),
                                            "permissive")
                                    == 3);
            nodes.awaitStable("n1");
            assertEquals(
                    "required",
                    api.put("/client-certificates/mode", Map.of("mode", "required"))
                            .path("mode")
                            .asText());
        }
    }
}
