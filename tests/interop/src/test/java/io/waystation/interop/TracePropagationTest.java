package io.waystation.interop;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.opentelemetry.javaagent.OpenTelemetryAgent;
import io.waystation.system.drill.TestCluster;
import io.waystation.system.server.CommandLine;
import io.waystation.system.server.Locations;
import io.waystation.system.server.NodeKind;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** Follows a trace from each kind of sender to each kind of reader, with OpenTelemetry's agent. */
@Tag("full")
@Tag("interop")
final class TracePropagationTest {
    @Test
    void everyReaderContinuesTheTraceOfEverySender() throws Exception {
        try (TestCluster node = TestCluster.standalone(NodeKind.WARM, Map.of()).start()) {
            String topic = TracedApplication.TOPIC;
            node.setUpAdministrator();
            node.command("n1", "topic", "create", topic, "--queues", "1");
            node.commandAsAdministrator("jms", "put", "--topic", topic, "rocketmqTopic=" + topic);

            String output =
                    CommandLine.runProgram(
                            List.of(
                                    System.getProperty("java.home") + "/bin/java",
                                    "-XX:TieredStopAtLevel=1",
                                    "-javaagent:" + locationOf(OpenTelemetryAgent.class),
                                    "-Duser.home=" + System.getProperty("user.home"),
                                    "-Dotel.traces.exporter=none",
                                    "-Dotel.metrics.exporter=none",
                                    "-Dotel.logs.exporter=none",
                                    "-cp",
                                    classPath(),
                                    TracedApplication.class.getName(),
                                    node.cluster().nameServers()));

            assertEquals(
                    16, output.lines().filter(line -> line.startsWith("joined ")).count(), output);
        }
    }

    /** The shipped driver comes first, because its relocated client must find the API too. */
    private static String classPath() throws Exception {
        Path tests = locationOf(TracedApplication.class);
        try (var drivers =
                Files.newDirectoryStream(
                        Locations.installation().resolve("clients"),
                        "waystation-openmessaging-*.jar")) {
            return drivers.iterator().next()
                    + ":"
                    + tests
                    + ":"
                    + Files.readString(tests.resolveSibling("test.classpath")).strip();
        }
    }

    private static Path locationOf(Class<?> type) throws Exception {
        return Path.of(type.getProtectionDomain().getCodeSource().getLocation().toURI());
    }
}
