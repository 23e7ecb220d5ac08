package io.waystation.simulation.grpc;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.internal.tls.TlsPolicy;
import io.waystation.simulation.gateway.Gateways;

import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Runs the scenarios in {@code tests/grpc-nodejs} with RocketMQ's client for Node.js. */
@Tag("full")
@Tag("grpc")
final class NodeClientTest {
    private static final Path SCRIPT = Path.of("../grpc-nodejs/scenarios.js");
    private static final Path MODULES =
            Path.of(System.getenv().getOrDefault("NODE_PATH", "../grpc-nodejs/node_modules"));

    @TempDir private Path directory;

    @BeforeAll
    static void requireTheClient() {
        String problem = "rocketmq-client-nodejs is missing; see tests/modules.md";
        boolean isInstalled = Files.isDirectory(MODULES.resolve("rocketmq-client-nodejs"));
        assertTrue(isInstalled || !Boolean.parseBoolean(System.getenv("CI")), problem);
        Assumptions.assumeTrue(isInstalled, problem);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void passesEveryMessageType(boolean isSecure) throws Exception {
        try (Gateways node = GrpcNode.start(directory.resolve("node"), isSecure)) {
            for (String name :
                    List.of("normal", "fifo", "delay", "transaction", "retry", "fifo-retry")) {
                node.createTopic(name, 2);
                node.createGroup("simple-" + name, 1, name.startsWith("fifo"));
                node.createGroup("push-" + name, 1, name.startsWith("fifo"));
            }
            Path output = directory.resolve("output.txt");
            ProcessBuilder command =
                    new ProcessBuilder("node", SCRIPT.toString(), "localhost:" + node.port(0))
                            .redirectErrorStream(true)
                            .redirectOutput(output.toFile());
            command.environment().put("NODE_PATH", MODULES.toAbsolutePath().toString());
            command.environment().put("no_proxy", "localhost");
            if (isSecure) {
                command.command().addAll(List.of(GrpcNode.USER, GrpcNode.SECRET));
                command.environment()
                        .put("GRPC_DEFAULT_SSL_ROOTS_FILE_PATH", certificate(node).toString());
            }
            Process process = command.start();
            try {
                boolean hasEnded = process.waitFor(3, TimeUnit.MINUTES);
                assertTrue(hasEnded && process.exitValue() == 0, Files.readString(output));
            } finally {
                process.destroyForcibly();
            }
        }
    }

    /** Gives the node a certificate from its own authority, and returns a file with the chain. */
    private Path certificate(Gateways node) throws Exception {
        node.tls(0).admin().createAuthority();
        node.tls(0).admin().setMode(TlsPolicy.PERMISSIVE);
        node.await("the certificate", () -> node.tls(0).identity().isPresent());
        StringBuilder pem = new StringBuilder();
        for (var certificate : node.tls(0).identity().orElseThrow().chain()) {
            pem.append("-----BEGIN CERTIFICATE-----\n")
                    .append(
                            java.util.Base64.getMimeEncoder()
                                    .encodeToString(certificate.getEncoded()))
                    .append("\n-----END CERTIFICATE-----\n");
        }
        return Files.writeString(directory.resolve("trusted.pem"), pem);
    }
}
