package io.waystation.system.tls;

import io.waystation.system.client.ClientVersion;
import io.waystation.system.client.Outgoing;
import io.waystation.system.client.PullConsumer;
import io.waystation.system.client.RocketClient;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;

/**
 * Sends and pulls a message in a separate process, because RocketMQ's TLS properties are JVM-wide.
 */
final class RocketTlsClient {
    private RocketTlsClient() {}

    /**
     * Runs the client process with the TLS system properties documented in {@code
     * docs/tasks/tls.md}, and returns its output.
     */
    static String run(
            ClientVersion version, String nameServer, Path authorities, String... properties)
            throws Exception {
        List<String> command =
                new ArrayList<>(
                        List.of(
                                System.getProperty("java.home") + "/bin/java",
                                "-XX:TieredStopAtLevel=1",
                                "-cp",
                                System.getProperty("java.class.path"),
                                "-Duser.home=" + authorities.getParent(),
                                "-Dtls.enable=true",
                                "-Dtls.test.mode.enable=false",
                                "-Dtls.client.authServer=true",
                                "-Dtls.client.trustCertPath=" + authorities,
                                RocketTlsClient.class.getName(),
                                version.name(),
                                nameServer));
        command.addAll(1, List.of(properties));
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        return new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    }

    public static void main(String[] arguments) {
        String topic = "T" + UUID.randomUUID();
        try {
            RocketClient client = ClientVersion.valueOf(arguments[0]).connect(arguments[1]);
            client.producer("P").send(Outgoing.of(topic, "encrypted"));
            PullConsumer consumer = client.pullConsumer("C");
            System.out.println(
                    "received "
                            + consumer.queues(topic).stream()
                                    .mapToInt(queue ->
                                            consumer.pull(queue, "*", 0, 10).messages().size())
                                    .sum());
        } catch (RuntimeException e) {
            System.out.println("failed: " + e);
        } finally {
            Runtime.getRuntime().halt(0);
        }
    }
}
