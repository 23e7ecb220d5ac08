package io.waystation.system.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.waystation.system.ClientTest;
import io.waystation.system.DedicatedServer;
import io.waystation.system.client.ClientVersion;
import io.waystation.system.client.Outgoing;
import io.waystation.system.client.PushOptions;
import io.waystation.system.client.Received;
import io.waystation.system.client.RocketClient;
import io.waystation.system.release.ConsoleApi;
import io.waystation.system.server.CommandLine;
import io.waystation.system.server.MessageServer;
import io.waystation.system.server.ServerKind;
import io.waystation.system.server.ServerSettings;
import io.waystation.system.wire.RawConnection;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Tests a node that is limited to 1,024 file descriptors, and tests RocketMQ's clients at the size
 * and memory limits.
 */
@Tag("node")
final class ResourceLimitsTest extends ClientTest {
    private static final int SEND_V2 = 310;
    private static final int CREATE_TOPIC = 17;
    private static final int CONSOLE_CONNECTIONS = 1_024 / 16;
    private static final String LARGE_BODY = "x".repeat(128 << 10);

    /** The number of large messages that fills a journal file. */
    private static final int SENDS_PER_ROLL = 80;

    private static final ServerSettings SETTINGS =
            ServerSettings.defaults()
                    .with(List.of("store.journal.fileBytes=8388608"))
                    .startedBy(List.of("prlimit", "--nofile=1024"));
    private static final DedicatedServer LIMITED =
            new DedicatedServer(
                    Boolean.getBoolean("waystation.full") ? SETTINGS : SETTINGS.withoutConsole());

    @Override
    protected MessageServer server() {
        return LIMITED.get();
    }

    @BeforeAll
    static void requireWaystation() {
        assumeTrue(ServerKind.chosen() == ServerKind.WAYSTATION);
    }

    @AfterAll
    static void stopServer() {
        LIMITED.close();
    }

    @Test
    void refusesConnectionsBeforeTheStoreRunsOutOfDescriptors() {
        List<RawConnection> idle = new ArrayList<>();
        try (RawConnection producer = RawConnection.open(server().brokerAddress())) {
            assertEquals(0, send(producer, 0).code());
            for (int i = 0; i < 1_000; i++) {
                idle.add(
                        RawConnection.open(
                                i % 2 == 0 ? server().brokerAddress() : server().nameServer()));
            }
            for (int i = 0; i < SENDS_PER_ROLL; i++) {
                RawConnection.Response response = send(producer, 0);
                assertEquals(0, response.code(), response.remark());
            }
            await().until(() -> log().contains("file descriptors is nearly reached"));
        } finally {
            idle.forEach(RawConnection::close);
        }
        assertEquals(SENDS_PER_ROLL + 1, awaitSend());
    }

    @Test
    @Tag("full")
    void limitsTheConnectionsOfTheConsole() throws Exception {
        int port = consolePort();
        String token;
        try (ConsoleApi api = new ConsoleApi(server().directory(), port)) {
            api.createUsers();
            token = api.signIn().path("token").asText();
        }
        List<Socket> open = new ArrayList<>();
        try {
            while (open.size() < CONSOLE_CONNECTIONS) {
                open.add(connectTo(port));
                assertEquals('H', request(open.getLast(), token));
            }
            Socket excess = connectTo(port);
            open.add(excess);
            excess.setSoTimeout(2_000);
            assertThrows(SocketTimeoutException.class, () -> request(excess, token));

            open.getFirst().close();
            excess.setSoTimeout((int) TIMEOUT.toMillis());
            assertEquals('H', excess.getInputStream().read());
        } finally {
            closeAll(open);
        }
    }

    @Test
    @Tag("full")
    void limitsAnonymousConnectionsToHalfOfThem() throws Exception {
        int port = consolePort();
        List<Socket> open = new ArrayList<>();
        try {
            while (open.size() <= CONSOLE_CONNECTIONS / 2) {
                open.add(connectTo(port));
                assertEquals('H', request(open.getLast(), ""));
            }
            // The server has closed the oldest connection, long before its idle timeout.
            open.getFirst().setSoTimeout(5_000);
            assertTrue(open.getFirst().getInputStream().readAllBytes().length > 0);
            open.getLast().setSoTimeout(500);
            assertThrows(
                    SocketTimeoutException.class,
                    () -> open.getLast().getInputStream().readAllBytes());
        } finally {
            closeAll(open);
        }
    }

    private int consolePort() throws Exception {
        Matcher port = Pattern.compile("console +\\S+:(\\d+)").matcher(status());
        assertTrue(port.find());
        return Integer.parseInt(port.group(1));
    }

    private static Socket connectTo(int port) throws IOException {
        Socket socket = new Socket(InetAddress.getLoopbackAddress(), port);
        socket.setSoTimeout((int) TIMEOUT.toMillis());
        return socket;
    }

    private static void closeAll(List<Socket> sockets) throws IOException {
        for (Socket socket : sockets) {
            socket.close();
        }
    }

    /** Sends an API request, and returns the first byte of the response. */
    private static int request(Socket socket, String token) throws IOException {
        String request =
                "GET /api/v1/cluster HTTP/1.1\r\nHost: localhost\r\nAuthorization: Bearer "
                        + token
                        + "\r\n\r\n";
        socket.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
        return socket.getInputStream().read();
    }

    @Test
    void reportsAStoppedGroupAndRestartsIt() throws Exception {
        long acknowledged = awaitSend();
        try (RawConnection producer = RawConnection.open(server().brokerAddress())) {
            assertEquals(0, send(producer, 0).code());
            acknowledged++;
            awaitSpareJournalFile();
            limitDescriptors(3);
            while (send(producer, 0).code() == 0) {
                assertTrue(++acknowledged < 2 * SENDS_PER_ROLL, "the journal roll must fail");
            }
            String status = status();
            assertTrue(
                    status.contains("degraded")
                            && status.contains("stopped " + server().brokerName()),
                    status);
            await().until(() -> log().contains("cannot be opened on this node"));
        } finally {
            limitDescriptors(1_024);
        }
        assertTrue(awaitSend() > acknowledged, "no acknowledged message is lost");
        await().until(() -> status().matches("(?s).*state +ready.*"));
    }

    @Test
    @Tag("full")
    void retriesAMessageWithALargeProperty() {
        RocketClient client = connect(ClientVersion.V4_9_8);
        Map<String, String> properties = Map.of("large", "x".repeat(32_625));
        assertTrue(
                client.producer("P-" + group)
                        .send(Outgoing.of("Orders", "body").with(properties))
                        .ok());
        List<Received> received = new CopyOnWriteArrayList<>();
        client.pushConsumer(
                PushOptions.of("g".repeat(255), "Orders"),
                message -> {
                    received.add(message);
                    return received.size() > 1;
                });
        await().until(() -> received.size() > 1);
        assertEquals("Orders", received.get(1).queue().topic());
        assertEquals(properties.get("large"), received.get(1).properties().get("large"));
    }

    @Test
    @Tag("full")
    void servesAPushConsumerThatPulls256MiBAtOnce() throws IOException {
        int count = 64 * 32;
        try (RawConnection producer = RawConnection.open(server().brokerAddress())) {
            assertEquals(
                    0,
                    producer.call(
                                    CREATE_TOPIC,
                                    Map.of(
                                            "topic",
                                            topic,
                                            "defaultTopic",
                                            "TBW102",
                                            "readQueueNums",
                                            "64",
                                            "writeQueueNums",
                                            "64",
                                            "perm",
                                            "6"),
                                    "")
                            .code());
            for (int i = 0; i < count; i++) {
                assertEquals(0, send(producer, i % 64).code());
            }
        }
        Set<String> received = ConcurrentHashMap.newKeySet();
        long startNs = System.nanoTime();
        connect(ClientVersion.V4_9_8)
                .pushConsumer(
                        PushOptions.of(group, topic),
                        message -> received.add(message.queue().id() + "@" + message.offset()));
        await().until(() -> received.size() == count);
        System.out.println("Consumed 256 MiB in " + Duration.ofNanos(System.nanoTime() - startNs));
        assertFalse(log().contains("of responses are unread"), server().logTail());
    }

    /**
     * Waits until the journal has preallocated its next file. The test needs the broker group to
     * stop when file descriptors run out. Without the spare file, the journal would only refuse
     * sends.
     */
    private void awaitSpareJournalFile() {
        Path journal =
                server().directory().resolve("data/groups/" + server().brokerName() + "/journal");
        await().until(() -> {
            try (Stream<Path> files = Files.list(journal)) {
                return files.map(file -> file.getFileName().toString())
                        .anyMatch(name -> name.startsWith("spare") && !name.endsWith(".tmp"));
            }
        });
    }

    private RawConnection.Response send(RawConnection connection, int queueId) {
        return connection.call(
                SEND_V2,
                Map.of(
                        "a",
                        group,
                        "b",
                        topic,
                        "c",
                        "TBW102",
                        "d",
                        "1",
                        "e",
                        Integer.toString(queueId),
                        "f",
                        "0",
                        "g",
                        "1",
                        "h",
                        "0"),
                LARGE_BODY);
    }

    /** Sends on new connections until one succeeds, and returns the message's offset. */
    private long awaitSend() {
        RawConnection.Response stored =
                await().ignoreExceptions()
                        .until(
                                () -> {
                                    try (RawConnection connection =
                                            RawConnection.open(server().brokerAddress())) {
                                        return send(connection, 0);
                                    }
                                },
                                response -> response.code() == 0);
        return Long.parseLong(stored.fields().getOrDefault("queueOffset", ""));
    }

    private String log() throws IOException {
        return Files.readString(server().directory().resolve("log/waystation.log"));
    }

    private String status() throws Exception {
        CommandLine.Outcome status =
                CommandLine.run("", "status", "--home", server().directory().toString());
        assertEquals(0, status.code(), status.err());
        return status.out();
    }

    private void limitDescriptors(int softLimit) throws Exception {
        assertEquals(
                0,
                new ProcessBuilder(
                                "prlimit",
                                "--pid=" + server().pids().getFirst(),
                                "--nofile=" + softLimit + ":")
                        .start()
                        .waitFor());
    }
}
