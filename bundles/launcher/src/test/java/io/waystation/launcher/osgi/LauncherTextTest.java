package io.waystation.launcher.osgi;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.launcher.cli.Json;
import io.waystation.launcher.home.Home;
import io.waystation.launcher.home.Role;
import io.waystation.launcher.home.StartException;
import io.waystation.launcher.node.NodeState;
import io.waystation.launcher.node.ReadyLine;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Tests the launcher's output formats and state files. */
class LauncherTextTest {

    @Test
    void accessDeniedErrorIncludesRemedy() {
        assertTrue(
                Components.reason(
                                "failed\n"
                                        + "Caused by: java.nio.file.AccessDeniedException:"
                                        + " /data/groups")
                        .startsWith("/data/groups: permission denied; give the user"));
    }

    @Test
    void theReadyLineHasItsRolesInAFixedOrderAndLeavesAbsentOnesOut() {
        assertEquals(
                "READY node=n1 nameserver=h:9876 broker=a@h:1,b@h:2 console=http://h:8180/",
                ReadyLine.of(
                        "n1",
                        Map.of(
                                Role.CONSOLE, "http://h:8180/",
                                Role.BROKER, "a@h:1,b@h:2",
                                Role.NAMESERVER, "h:9876")));
        assertEquals(
                "READY node=n1 broker=a@h:1", ReadyLine.of("n1", Map.of(Role.BROKER, "a@h:1")));
    }

    @Test
    void reportsRootCauseOfComponentFailure() {
        assertEquals(
                "broker.port 10911 is taken (java.lang.IllegalStateException)",
                Components.reason(
                        """
                        java.lang.reflect.InvocationTargetException
                        \tat a.B.c(B.java:1)
                        Caused by: java.lang.RuntimeException: outer
                        \tat a.B.c(B.java:2)
                        Caused by: java.lang.IllegalStateException: broker.port 10911 is taken
                        \t... 3 more
                        """));
    }

    @Test
    void nodeStateRoundTrips(@TempDir Path directory) throws IOException {
        Home home = new Home(directory);
        Files.createDirectories(home.data());
        Map<String, String> roles = new LinkedHashMap<>();
        roles.put("nameserver", "h:9876");
        roles.put("broker", "a@h:1,b@h:2");
        NodeState state =
                new NodeState(
                        42,
                        Instant.parse("2026-01-02T03:04:05Z"),
                        "1.2",
                        "n1",
                        NodeState.Phase.READY,
                        roles);

        state.write(home);

        assertEquals(Optional.of(state), NodeState.read(home));
        Files.writeString(NodeState.file(home), "pid = x\n");
        assertEquals(Optional.empty(), NodeState.read(home));
    }

    @Test
    void detectsReusedPid() {
        long self = ProcessHandle.current().pid();
        NodeState own =
                new NodeState(
                        self,
                        NodeState.startOfThisProcess(),
                        "1",
                        "n",
                        NodeState.Phase.READY,
                        Map.of());
        NodeState stale =
                new NodeState(
                        self,
                        NodeState.startOfThisProcess().minusSeconds(60),
                        "1",
                        "n",
                        NodeState.Phase.READY,
                        Map.of());

        assertTrue(own.process().isPresent());
        assertTrue(stale.process().isEmpty());
    }

    @Test
    void jsonTextIsEscaped() {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("a", "say \"hi\" \\ \n");
        fields.put("b", 1L);
        fields.put("c", true);

        assertEquals("{\"a\":\"say \\\"hi\\\" \\\\ \\n\",\"b\":1,\"c\":true}", Json.of(fields));
    }

    @Test
    void bundleDirectoryNameDeterminesStartLevel(@TempDir Path bundles) throws IOException {
        Files.createFile(Files.createDirectories(bundles.resolve("30-ours")).resolve("b.jar"));
        Files.createFile(Files.createDirectories(bundles.resolve("5-first")).resolve("z.jar"));
        Files.createFile(bundles.resolve("30-ours/notes.txt"));

        assertEquals(
                List.of(
                        new BundleFiles.BundleFile(bundles.resolve("5-first/z.jar"), 5),
                        new BundleFiles.BundleFile(bundles.resolve("30-ours/b.jar"), 30)),
                BundleFiles.find(bundles));
        Files.createDirectories(bundles.resolve("misc"));
        assertThrows(StartException.class, () -> BundleFiles.find(bundles));
    }

    @Test
    void installedJvmOptionsIncludeTestFlags() throws IOException {
        List<String> installed =
                Files.readAllLines(Path.of("../../appliance-config/etc/jvm.options"));

        for (String flag : System.getProperty("jvm.flags").split(" ", -1)) {
            assertTrue(installed.contains(flag), flag);
        }
    }
}
