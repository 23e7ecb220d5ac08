package io.waystation.interop;

import static io.waystation.system.server.NodeKind.PROCESS;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.system.client.ClientVersion;
import io.waystation.system.drill.GrpcCluster;
import io.waystation.system.drill.TestCluster;
import io.waystation.system.server.CommandLine;
import io.waystation.system.server.CommandLine.Outcome;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Restarts all nodes under applications of every protocol, with TLS and access control. It prints
 * each application's longest pauses; their target of 2 s needs an idle machine.
 */
@Tag("full")
@Tag("cluster")
final class RollingRestartClientsTest {
    private static final String PASSWORD = "a long test password";

    @Test
    void oneGroupFailsNoSendAndKeepsTheOrder() throws Exception {
        restartUnderLoad(1);
    }

    @Test
    void threeGroupsFailNoSendAndKeepTheOrder() throws Exception {
        restartUnderLoad(3);
    }

    private static void restartUnderLoad(int groups) throws Exception {
        TestCluster nodes =
                new TestCluster(PROCESS, groups, "sync", Map.of("tls.mode", "enforcing"));
        try (GrpcCluster cluster = new GrpcCluster(nodes)) {
            cluster.start("unused");
            Path authority = nodes.home("n1").resolveSibling("ca.pem");
            Files.writeString(authority, nodes.execute("n1", "tls", "ca").out());
            Applications applications = new Applications(cluster, authority, requireKeys(nodes));
            try {
                applications.startGrpc();
                applications.startJms();
                for (ClientVersion version : List.of(ClientVersion.V4_9_8, ClientVersion.V5_5_0)) {
                    // One at a time, because a cold JVM has only 3 s for its first TLS request.
                    awaitTraffic(List.copyOf(applications.flows()));
                    applications.startRemoting(version);
                }
                restart(nodes, List.copyOf(applications.flows()));
            } finally {
                applications.flows().forEach(System.out::println);
                applications.stop();
            }
        }
    }

    private static void restart(TestCluster nodes, List<Flow> flows) {
        awaitTraffic(flows);
        nodes.query("n1", "cluster", "upgrade", "--all", "--dry-run");
        flows.forEach(Flow::begin);

        Outcome restart = nodes.execute("n1", "cluster", "upgrade", "--all");

        assertEquals(0, restart.code(), restart::toString);
        awaitTraffic(flows);
        for (Flow flow : flows) {
            Deployment.await()
                    .atMost(Duration.ofMinutes(2))
                    .untilAsserted(() -> assertEquals(List.of(), flow.end(), flow::toString));
        }
        assertEquals(
                "",
                String.join("\n", flows.stream().flatMap(flow -> flow.faults().stream()).toList()));
        assertTrue(restart.err().contains("until clients have refreshed"), restart::toString);
    }

    private static void awaitTraffic(List<Flow> flows) {
        Instant start = Instant.now();
        for (Flow flow : flows) {
            Deployment.await()
                    .untilAsserted(() ->
                            assertTrue(flow.flowsSince(start), () -> flow + " " + flow.faults()));
        }
    }

    /** Switches access control on, and returns the key file of a user who is no administrator. */
    private static Path requireKeys(TestCluster nodes) throws Exception {
        Path code = nodes.home("n1").resolve("data/setup-code");
        nodes.await("the setup code", () -> Files.exists(code));
        String account =
                TestCluster.JSON.writeValueAsString(
                        Map.of(
                                "code",
                                Files.readString(code).strip(),
                                "name",
                                "admin",
                                "password",
                                PASSWORD));
        URI setUp = URI.create(nodes.cluster().consoleUrl("n1").orElseThrow() + "/api/v1/set-up");
        try (HttpClient http = HttpClient.newHttpClient()) {
            HttpResponse<String> response =
                    http.send(
                            HttpRequest.newBuilder(setUp)
                                    .POST(HttpRequest.BodyPublishers.ofString(account))
                                    .build(),
                            HttpResponse.BodyHandlers.ofString());
            assertTrue(response.statusCode() < 300, response::body);
        }
        String keys =
                administer(
                        nodes,
                        "client-user",
                        "create",
                        "shop",
                        "--topic=*=PUB|SUB",
                        "--group=*=SUB");
        administer(nodes, "client-user", "access-control", "on");
        return Files.writeString(nodes.home("n1").resolveSibling("shop.keys"), keys);
    }

    private static String administer(TestCluster nodes, String... command) throws Exception {
        Outcome outcome =
                CommandLine.run(
                        Map.of("WAYSTATION_PASSWORD", PASSWORD),
                        "",
                        Stream.concat(
                                        Stream.of(command),
                                        Stream.of("--user=admin", "--home=" + nodes.home("n1")))
                                .toArray(String[]::new));
        assertEquals(0, outcome.code(), outcome::toString);
        return outcome.out();
    }
}
