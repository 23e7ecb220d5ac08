package io.waystation.system.application;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.client.ClientOptions;
import io.waystation.client.Message;
import io.waystation.client.Producer;
import io.waystation.client.ProducerOptions;
import io.waystation.client.Waystation;
import io.waystation.system.drill.TestCluster;
import io.waystation.system.server.Locations;
import io.waystation.test.TestBroker;

import org.awaitility.Awaitility;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Files;
import java.nio.file.Path;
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
        List<ProcessHandle> started = test.descendants().toList();
        assertEquals(2, started.size());

        test.destroyForcibly();

        Awaitility.await()
                .atMost(TestCluster.LIMIT)
                .until(() -> started.stream().allMatch(each -> each.info().command().isEmpty()));
        assertEquals(List.of(), List.of(temporary.toFile().list()));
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
        return new ProcessBuilder(
                        System.getProperty("java.home") + "/bin/java",
                        "-D" + INSTALLATION + "=" + installation,
                        "-Djava.io.tmpdir=" + temporary,
                        "-cp",
                        locationOf(TestBrokerTest.class) + ":" + locationOf(TestBroker.class),
                        Killed.class.getName())
                .redirectErrorStream(true)
                .start();
    }

    private static String locationOf(Class<?> type) throws Exception {
        return Path.of(type.getProtectionDomain().getCodeSource().getLocation().toURI()).toString();
    }
}
