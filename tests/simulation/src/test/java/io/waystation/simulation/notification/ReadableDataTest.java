package io.waystation.simulation.notification;

import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;

import io.waystation.internal.alarm.NodeAlarmSource;
import io.waystation.management.core.rpc.NodeCall;
import io.waystation.management.core.rpc.NodeCalls;
import io.waystation.simulation.embedded.EmbeddedCluster;
import io.waystation.simulation.embedded.EmbeddedNode;
import io.waystation.simulation.embedded.NodeApi;
import io.waystation.spi.alarm.ReplicaAlarm;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.AnnotatedElementContext;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.io.TempDirFactory;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;

/** Tests the alarm for a data directory that an earlier release left open to other users. */
final class ReadableDataTest {
    private static final String ALARM = "DATA_READABLE";
    private static final String NEW_WARNING = "SENDS_DROPPED";

    @Test
    void theAlarmFailsNoCheckAndEndsWithItsRemedy(@TempDir(factory = InTmp.class) Path directory)
            throws Exception {
        setMode(directory, "rwxr-xr-x");
        try (EmbeddedCluster cluster =
                new EmbeddedCluster(
                        directory,
                        EmbeddedCluster.Shape.LISTED,
                        3,
                        Map.of(),
                        ReadableDataTest::open)) {
            EmbeddedNode node = cluster.nodes.getFirst();
            NodeApi api = node.api();
            cluster.await("the alarm", () -> hasAlarm(api));
            cluster.await(
                    "a passing check", () -> api.get("/cluster/check").path("passed").asBoolean());
            String check = api.get("/cluster/check").toString();
            assertTrue(check.contains("chmod 700 '" + node.data() + "'"), check);

            Runnable _ =
                    node.install(
                            NodeAlarmSource.class,
                            () ->
                                    List.of(
                                            new ReplicaAlarm("FAULT", "", 0, "Broken"),
                                            new ReplicaAlarm(NEW_WARNING, "", 1, "Dropped")));
            List<String> sent = alarmsForAnOlderNode(node);
            assertTrue(
                    sent.containsAll(List.of("FAULT", ALARM)) && !sent.contains(NEW_WARNING),
                    sent::toString);

            for (EmbeddedNode each : cluster.nodes) {
                setMode(each.data(), "rwx------");
            }
            cluster.await("the end of the alarm", () -> !hasAlarm(api));
        }
    }

    /** Prepares a home as release 1.0.0 left it. */
    private static void open(Path home) throws IOException {
        Path data = Files.createDirectories(home.resolve("data"));
        Files.createFile(data.resolve("node.lock"));
        setMode(home, "rwxr-xr-x");
        setMode(data, "rwxr-xr-x");
    }

    private static void setMode(Path path, String mode) throws IOException {
        Files.setPosixFilePermissions(path, PosixFilePermissions.fromString(mode));
    }

    private static boolean hasAlarm(NodeApi api) {
        return api.get("/alarms").findValuesAsText("name").contains(ALARM);
    }

    /** Sends the request of release 1.2.0, which takes every unknown alarm for an error. */
    private static List<String> alarmsForAnOlderNode(EmbeddedNode node) {
        NodeCall<String, JsonNode> call =
                new NodeCall<>("node.alarms", String.class, JsonNode.class).readOnly();
        return node.service(NodeCalls.class)
                .orElseThrow()
                .call(node.id().value(), call, "2")
                .findValuesAsText("kind");
    }

    /** Uses a parent that all users can enter, which the build's temporary directory may not be. */
    static final class InTmp implements TempDirFactory {
        @Override
        public Path createTempDirectory(AnnotatedElementContext element, ExtensionContext context)
                throws IOException {
            return Files.createTempDirectory(Path.of("/tmp"), "waystation-home");
        }
    }
}
