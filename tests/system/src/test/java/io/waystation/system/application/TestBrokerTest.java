package io.waystation.system.application;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.client.ClientOptions;
import io.waystation.client.Message;
import io.waystation.client.Producer;
import io.waystation.client.ProducerOptions;
import io.waystation.client.Waystation;
import io.waystation.client.WaystationException;
import io.waystation.drill.cluster.FreePorts;
import io.waystation.system.drill.TestCluster;
import io.waystation.system.server.Locations;
import io.waystation.test.TestBroker;
import io.waystation.test.TestBrokerOptions;
import io.waystation.wire.Credentials;

import org.awaitility.Awaitility;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/** Tests the broker of {@code waystation-test}. {@code ExamplesTest} covers its annotation. */
@Tag("full")
@Tag("node")
final class TestBrokerTest {
    private static final String INSTALLATION = "waystation.installation";

    @BeforeAll
    static void nameTheInstallation() {
        System.setProperty(INSTALLATION, Locations.installation().toString());
    }

    /** A test that starts a broker, and waits to be killed. */
    static final class Killed {
        private Killed() {}

        public static void main(String[] arguments) throws Exception {
            System.out.println(TestBroker.shared(1).nameServers());
            Thread.currentThread().join();
        }
    }

    @Test
    void threeNodesFailOverAndAResetLeavesNoMessage() {
        try (TestBroker broker = TestBroker.start(3);
                Waystation client = Waystation.connect(ClientOptions.of(broker.nameServers()))) {
            broker.createTopic("orders");
            Producer producer = client.producer(ProducerOptions.group("shop").timeoutMs(60_000));
            producer.send(Message.of("orders", "before"));

            assertTrue(TestCluster.NAMES.contains(broker.killMaster()));
            assertThrows(IllegalStateException.class, broker::killMaster);
            producer.send(Message.of("orders", "after"));
            broker.restartKilledNodes();
            assertEquals(2, client.admin().topicCount("orders").messages());

            broker.reset();
            assertEquals(0, client.admin().topicCount("orders").messages());
        }
    }

    @Test
    void nothingRemainsOfATestThatIsKilled(@TempDir Path temporary) throws Exception {
        Process test = startTest(temporary, Locations.installation());
        assertTrue(test.inputReader().readLine().startsWith("127.0.0.1:"));
        assertEquals(2, test.descendants().count());

        end(test);

        assertEquals(List.of(), List.of(temporary.toFile().list()));
    }

    @Test
    void aKilledProcessGroupLeavesNoNodeAndTheNextStartRemovesItsFiles(@TempDir Path temporary)
            throws Exception {
        Process test = test(temporary, Locations.installation(), "setsid").start();
        assertTrue(test.inputReader().readLine().startsWith("127.0.0.1:"));
        List<ProcessHandle> started = test.descendants().toList();
        List<String> abandoned = List.of(temporary.toFile().list());
        try {
            assertEquals(
                    0, new ProcessBuilder("kill", "-9", "--", "-" + test.pid()).start().waitFor());
            awaitEnd(started);
        } finally {
            started.forEach(ProcessHandle::destroyForcibly);
        }

        Process next = startTest(temporary, Locations.installation());
        try {
            assertTrue(next.inputReader().readLine().startsWith("127.0.0.1:"));
            assertEquals(1, abandoned.size());
            assertFalse(Files.exists(temporary.resolve(abandoned.getFirst())));
        } finally {
            end(next);
        }
    }

    @Test
    void aStartLeavesTheRunningBrokersBesideIt() {
        try (TestBroker first = TestBroker.start(1);
                TestBroker second = TestBroker.start(1)) {
            first.createTopic("first");
            first.reset();
            assertNotEquals(first.nameServers(), second.nameServers());
        }
    }

    @Test
    void theOptionsOfTheTestsJvmDoNotReachTheNodes(@TempDir Path temporary) throws Exception {
        ProcessBuilder builder = test(temporary, Locations.installation());
        String debugger =
                "-agentlib:jdwp=transport=dt_socket,server=y,suspend=n,quiet=y,address=127.0.0.1:"
                        + FreePorts.allocate(1);
        builder.environment().put("JAVA_TOOL_OPTIONS", "-XX:+UseG1GC " + debugger);
        Process test = builder.start();
        try {
            assertTrue(test.inputReader().readLine().startsWith("Picked up"));
            String line = test.inputReader().readLine();
            assertTrue(line.startsWith("127.0.0.1:"), line);
        } finally {
            end(test);
        }
    }

    @Test
    void aDeletedTopicIsCreatedAgain() {
        try (TestBroker broker = TestBroker.start(1);
                Waystation client = Waystation.connect(ClientOptions.of(broker.nameServers()))) {
            broker.createTopic("orders");
            client.admin().deleteTopic("orders");
            assertFalse(client.admin().topics().contains("orders"));

            broker.createTopic("orders");

            assertTrue(client.admin().topics().contains("orders"));
        }
    }

    @Test
    void aTestChoosesSettingsPluginsDefinitionsAndUsers(@TempDir Path directory) throws Exception {
        Path definitions =
                Files.writeString(
                        directory.resolve("shop.yaml"),
                        """
                        version: 1
                        topics:
                          - name: orders
                          - name: salaries
                        permissions:
                          - accessKey: shop-app
                            topics: {orders: PUB}
                        """);
        TestBrokerOptions options =
                TestBrokerOptions.nodes(1)
                        .setting("broker.message.bytesMax", "2048")
                        .plugin("migration-jms")
                        .definitions(definitions)
                        .user("shop-app", "a-secret-key");
        try (TestBroker broker = TestBroker.start(options);
                Waystation anonymous = Waystation.connect(ClientOptions.of(broker.nameServers()));
                Waystation shop =
                        Waystation.connect(
                                ClientOptions.of(broker.nameServers())
                                        .credentials(
                                                new Credentials("shop-app", "a-secret-key")))) {
            Producer producer = shop.producer(ProducerOptions.group("shop"));
            producer.send(Message.of("orders", "permitted"));
            assertRefused("salaries", () -> producer.send(Message.of("salaries", "m")));
            assertRefused("2048", () -> producer.send(Message.of("orders", "m".repeat(3_000))));
            Producer unknown = anonymous.producer(ProducerOptions.group("shop"));
            assertThrows(WaystationException.class, () -> unknown.send(Message.of("orders", "m")));
            broker.createTopic("later");
            broker.reset();

            String log = Files.readString(broker.saveLogs().resolve("n1-waystation.log"));
            assertTrue(log.contains("migration-jms"), log);
        }
    }

    private static void assertRefused(String cause, Executable send) {
        String message = assertThrows(WaystationException.class, send).getMessage();
        assertTrue(message.contains(cause), message);
    }

    @Test
    void aWrongOptionIsNamed() {
        TestBrokerOptions one = TestBrokerOptions.nodes(1);
        assertDoesNotStart("migration-jms", one.plugin("bridge"));
        assertDoesNotStart("broker.colour", one.setting("broker.colour", "red"));
        assertDoesNotStart("missing.yaml", one.definitions(Path.of("missing.yaml")));
    }

    private static void assertDoesNotStart(String cause, TestBrokerOptions options) {
        String message =
                assertThrows(IllegalStateException.class, () -> TestBroker.start(options))
                        .getMessage();
        assertTrue(message.contains(cause), message);
    }

    private static void end(Process test) {
        List<ProcessHandle> started = test.descendants().toList();
        test.destroyForcibly();
        awaitEnd(started);
    }

    private static void awaitEnd(List<ProcessHandle> processes) {
        Awaitility.await()
                .atMost(TestCluster.LIMIT)
                .until(() -> processes.stream().allMatch(each -> each.info().command().isEmpty()));
    }

    @Test
    void theFailureSaysWhyTheProgramDidNotStart(@TempDir Path directory) throws Exception {
        // Without a Java 25, the real script prints its advice in the same way.
        Path program = Files.createDirectory(directory.resolve("bin")).resolve("waystation");
        Files.writeString(program, "#!/bin/sh\necho 'waystation: no Java 25 found' >&2; exit 1\n");
        assertTrue(
                outputOf(startTest(directory, directory)).contains("is neither an installation"));
        assertTrue(program.toFile().setExecutable(true));

        assertTrue(
                outputOf(startTest(directory, directory))
                        .contains("did not start:\nwaystation: no Java 25 found"));
    }

    private static String outputOf(Process test) throws Exception {
        String output = test.inputReader().readAllAsString();
        assertEquals(1, test.waitFor(), output);
        return output;
    }

    private static Process startTest(Path temporary, Path installation) throws Exception {
        return test(temporary, installation).start();
    }

    private static ProcessBuilder test(Path temporary, Path installation, String... prefix)
            throws Exception {
        List<String> command = new ArrayList<>(List.of(prefix));
        Collections.addAll(
                command,
                System.getProperty("java.home") + "/bin/java",
                "-D" + INSTALLATION + "=" + installation,
                "-Djava.io.tmpdir=" + temporary,
                "-cp",
                locationOf(TestBrokerTest.class) + ":" + locationOf(TestBroker.class),
                Killed.class.getName());
        return new ProcessBuilder(command).redirectErrorStream(true);
    }

    private static String locationOf(Class<?> type) throws Exception {
        return Path.of(type.getProtectionDomain().getCodeSource().getLocation().toURI()).toString();
    }
}
