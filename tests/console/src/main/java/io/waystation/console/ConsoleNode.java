package io.waystation.console;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;

import io.waystation.drill.cluster.FreePorts;
import io.waystation.system.client.ClientVersion;
import io.waystation.system.client.PullConsumer;
import io.waystation.system.client.QueueRef;
import io.waystation.system.client.RocketClient;
import io.waystation.system.drill.TestCluster;
import io.waystation.system.server.CommandLine;
import io.waystation.system.server.CommandLine.Outcome;
import io.waystation.system.server.MessageServer;
import io.waystation.system.server.ServerKind;
import io.waystation.system.server.ServerSettings;
import io.waystation.system.server.SmallDisk;

import org.awaitility.Awaitility;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * A node for console tests. It runs from the installation directory and starts with an empty home
 * directory.
 */
final class ConsoleNode implements AutoCloseable {

    static final String ADMINISTRATOR = "admin";
    static final String PASSWORD = "correct horse 7";

    private final MessageServer server;
    private final int port;

    private ConsoleNode(MessageServer server, int port) {
        this.server = server;
        this.port = port;
    }

    /**
     * Starts a warm standalone node.
     *
     * @param settings additional node settings, as {@code key=value}
     */
    static ConsoleNode start(String... settings) {
        return start(ServerSettings.defaults(), settings);
    }

    /** Like {@link #start}, as a process that a test can kill or measure. */
    static ConsoleNode startProcess(String... settings) {
        return start(ServerSettings.defaults().asProcess(), settings);
    }

    /** Like {@link #startProcess}, with a home directory over which a small disk is mounted. */
    static ConsoleNode startOn(SmallDisk disk, Path home, String... settings) {
        return start(
                ServerSettings.defaults().asProcess().startedBy(disk.commandPrefix()),
                home,
                settings);
    }

    private static ConsoleNode start(ServerSettings kind, String... settings) {
        return start(kind, ServerKind.WAYSTATION.newDirectory(), settings);
    }

    private static ConsoleNode start(ServerSettings kind, Path home, String... settings) {
        int port = FreePorts.allocate(1);
        List<String> all = new ArrayList<>(List.of("console.port=" + port));
        all.addAll(List.of(settings));
        MessageServer server = ServerKind.WAYSTATION.create(kind.with(all), home);
        server.start();
        return new ConsoleNode(server, port);
    }

    /**
     * Starts a process with fixed cluster ports, so that peers can reach it again after a restart.
     */
    static ConsoleNode startReachable(String... jvmFlags) {
        int port = FreePorts.allocate(2);
        return start(
                ServerSettings.defaults().asProcess().withJvmFlags(jvmFlags),
                "transport.port=" + port,
                "hazelcast.port=" + (port + 1));
    }

    String url() {
        return (output().contains(" console=https://") ? "https://" : "http://") + address();
    }

    /** Returns the console's host and port. */
    String address() {
        return "127.0.0.1:" + port;
    }

    /** Returns the node's whole standard output and error. */
    String output() {
        try {
            return new String(Files.readAllBytes(home().resolve("waystation.log")), UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    String nameServer() {
        return server.nameServer();
    }

    String broker() {
        return server.brokerAddress();
    }

    String brokerGroup() {
        return server.brokerName();
    }

    Path home() {
        return server.directory();
    }

    /** Stops the node, runs the action, and starts the node again on the same data. */
    void restart(Runnable whileStopped) {
        server.stop();
        whileStopped.run();
        server.start();
    }

    void kill() {
        server.kill();
    }

    String setupCode() {
        return setupCode(home());
    }

    static String setupCode(Path home) {
        try {
            return Files.readString(home.resolve("data/setup-code")).strip();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Fills in the initial setup form. */
    static void fillSetup(Browser browser, String code) {
        browser.type("#code", code);
        browser.type("#name", ADMINISTRATOR);
        browser.type("#password", PASSWORD);
        browser.type("#again", PASSWORD);
    }

    /**
     * Creates the first administrator account in the browser, and leaves that user signed in.
     *
     * @param home the node's home directory; the node writes the setup code there on the first page
     *     request
     */
    static void setUp(Browser browser, Path home) {
        browser.go("/");
        fillSetup(browser, setupCode(home));
        browser.click("#submit");
        browser.seeGone("#code");
    }

    /** Signs the administrator in. */
    static void signIn(Browser browser) {
        browser.go("/login");
        browser.type("#name", ADMINISTRATOR);
        browser.type("#password", PASSWORD);
        browser.click("#submit");
        browser.seePath("/");
    }

    /**
     * Runs a {@code waystation} command once and returns its JSON output. Fails the test unless the
     * command succeeds.
     */
    JsonNode run(String... command) {
        Outcome outcome = executeForJson(command);
        if (outcome.code() != 0) {
            throw new AssertionError(List.of(command) + " failed: " + outcome);
        }
        return parse(outcome);
    }

    /**
     * Polls a read-only command until it succeeds, and returns its JSON output. Individual attempts
     * can fail, for example while the node restarts.
     */
    JsonNode query(String... command) {
        return parse(
                Awaitility.await(List.of(command).toString())
                        .atMost(TestCluster.LIMIT)
                        .until(() -> executeForJson(command), result -> result.code() == 0));
    }

    private Outcome executeForJson(String... command) {
        List<String> all = new ArrayList<>(List.of(command));
        all.add("--json");
        return CommandLine.runOnNode(home(), all.toArray(String[]::new));
    }

    private static JsonNode parse(Outcome outcome) {
        try {
            return TestCluster.JSON.readTree(outcome.out());
        } catch (JsonProcessingException e) {
            throw new UncheckedIOException(e);
        }
    }

    /**
     * Returns the message bodies that a RocketMQ client reads from a topic, at most 32 per queue.
     */
    List<String> bodies(String topic) {
        List<String> found = new ArrayList<>();
        try (RocketClient client = ClientVersion.V5_5_0.connect(nameServer());
                PullConsumer consumer = client.pullConsumer("console-test")) {
            for (QueueRef queue : consumer.queues(topic)) {
                if (consumer.maxOffset(queue) > 0) {
                    consumer.pull(queue, "*", 0, 32).messages().forEach(m -> found.add(m.body()));
                }
            }
        }
        return found;
    }

    @Override
    public void close() {
        server.close();
    }
}
