package io.waystation.system.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.waystation.system.ClientTest;
import io.waystation.system.DedicatedServer;
import io.waystation.system.client.ClientVersion;
import io.waystation.system.client.Outgoing;
import io.waystation.system.client.Producer;
import io.waystation.system.client.ProducerOptions;
import io.waystation.system.client.PushOptions;
import io.waystation.system.client.RocketClient;
import io.waystation.system.server.MessageServer;
import io.waystation.system.server.ProcessCost;
import io.waystation.system.server.ServerKind;
import io.waystation.system.server.ServerSettings;
import io.waystation.system.wire.BadInput;
import io.waystation.system.wire.RawConnection;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ThreadLocalRandom;
import java.util.random.RandomGenerator;
import java.util.random.RandomGeneratorFactory;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Sends invalid input to a node's ports, each on a new connection, while well-behaved clients send
 * and receive. {@code -Dseed=} repeats a run, and {@code -Dhostile=} sets the number of
 * connections.
 */
@Tag("node")
final class HostileInputTest extends ClientTest {
    private static final int ROUNDS = 4;

    /**
     * The maximum growth of the node's live heap in each round of invalid input, in KiB per
     * connection.
     */
    private static final double GROWTH_KIB_MAX = 32;

    private static final Pattern HISTOGRAM_TOTAL = Pattern.compile("Total +\\d+ +(\\d+)");

    /**
     * The number of connections to open after each garbage collection. Netty reports leaked buffers
     * only when it allocates again, which these connections trigger.
     */
    private static final int AFTER_GC = 10;

    private static final int GOOD_MIN = 100;

    /** Raises the attach timeout of {@code jcmd}, which is 10 s by default. */
    private static final String ATTACH_TIMEOUT_OPTION = "-J-Dsun.tools.attach.attachTimeout=120000";

    /**
     * The number of additional open file descriptors tolerated per round, because the store and the
     * well-behaved clients may also open some.
     */
    private static final int FILES_SLACK = 4;

    /**
     * The server under test. Its heap has a fixed size, so that heap resizing is not mistaken for a
     * memory leak.
     */
    private static final DedicatedServer SERVER =
            new DedicatedServer(
                    ServerSettings.defaults()
                            .withoutConsole()
                            .withJvmFlags(
                                    "-Dio.netty.leakDetection.level=paranoid",
                                    "-Xms192m",
                                    "-Xmx192m",
                                    "-XX:+AlwaysPreTouch"));

    private final long seed =
            Long.getLong("seed", ThreadLocalRandom.current().nextInt(Integer.MAX_VALUE));
    private final RandomGenerator random =
            RandomGeneratorFactory.of("L64X128MixRandom").create(seed);
    private final List<String> problems = new ArrayList<>();

    @Override
    protected MessageServer server() {
        return SERVER.get();
    }

    @AfterAll
    static void stopServer() {
        SERVER.close();
    }

    @Test
    void invalidInputDoesNotAffectOtherClients() throws Exception {
        assumeTrue(ServerKind.chosen() == ServerKind.WAYSTATION);
        int count =
                Integer.getInteger("hostile", Boolean.getBoolean("waystation.full") ? 1500 : 300);
        System.out.println("hostile input: seed " + seed + ", connections " + count);
        int perRound = count / ROUNDS;
        ProcessCost cost = new ProcessCost(server()::pids);
        try (GoodClient older = new GoodClient(ClientVersion.V4_9_8);
                GoodClient newer = new GoodClient(ClientVersion.V5_5_0_BINARY)) {
            attack(perRound);
            long heapBytes = liveHeapBytes();
            long files = cost.openFiles();
            for (int round = 1; round < ROUNDS; round++) {
                attack(perRound);
                long before = heapBytes;
                heapBytes = liveHeapBytes();
                double grownKiB = (heapBytes - before) / 1024.0 / perRound;
                System.out.println("live heap grown by KiB a connection: " + grownKiB);
                assertTrue(grownKiB < GROWTH_KIB_MAX, () -> grownKiB + " KiB, seed " + seed);
            }
            await().alias("closed connections, seed " + seed)
                    .until(cost::openFiles, open -> open <= files + ROUNDS * FILES_SLACK);
            older.check();
            newer.check();
        }
        assertEquals(List.of(), problems, "seed " + seed);
        checkLog(count);
    }

    private void attack(int count) {
        String target = topic + "-hostile";
        String[] ports = {server().brokerAddress(), server().nameServer()};
        for (int i = 0; i < count; i++) {
            BadInput input = BadInput.next(random, target);
            try (RawConnection connection = RawConnection.open(ports[random.nextInt(2)])) {
                check(input, connection);
            }
        }
    }

    private void check(BadInput input, RawConnection connection) {
        connection.write(input.bytes().array());
        if (input.mustClose() && !connection.isClosedByServer()) {
            problems.add(input.kind() + ": not closed");
        }
        if (!input.codes().isEmpty()) {
            OptionalInt code = connection.readCode();
            if (code.isEmpty() || !input.codes().contains(code.getAsInt())) {
                problems.add(input.kind() + ": answered with " + code);
            }
        }
    }

    /**
     * Runs a full garbage collection in the node and returns its live heap size. At its next
     * allocation, Netty then logs any buffers that were collected without having been released.
     */
    private long liveHeapBytes() throws IOException, InterruptedException {
        String jcmd = Path.of(System.getProperty("java.home"), "bin", "jcmd").toString();
        String pid = server().pids().getFirst().toString();
        Process histogram =
                new ProcessBuilder(jcmd, ATTACH_TIMEOUT_OPTION, pid, "GC.class_histogram").start();
        String output =
                new String(histogram.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertEquals(0, histogram.waitFor(), output);
        Matcher total = HISTOGRAM_TOTAL.matcher(output);
        assertTrue(total.find(), output);
        attack(AFTER_GC);
        return Long.parseLong(total.group(1));
    }

    /**
     * Asserts that the log has no leak report, no error, and at most about one warning per
     * connection.
     */
    private void checkLog(int count) throws IOException {
        List<String> lines = Files.readAllLines(server().directory().resolve("log/waystation.log"));
        assertEquals(List.of(), lines.stream().filter(line -> line.contains("LEAK")).toList());
        assertEquals(List.of(), lines.stream().filter(line -> line.contains("ERROR")).toList());
        long warnings = lines.stream().filter(line -> line.contains(" WARN ")).count();
        assertTrue(warnings > 0 && warnings <= count + 60L * (ROUNDS - 1), warnings + " lines");
    }

    /**
     * A well-behaved client that sends and receives continuously. It stops at its first failure and
     * records it.
     */
    private final class GoodClient implements AutoCloseable {
        private final RocketClient client;
        private final Producer producer;
        private final String ownTopic;
        private final Set<String> sent = ConcurrentHashMap.newKeySet();
        private final Set<String> received = ConcurrentHashMap.newKeySet();
        private final Collection<String> failures = new ConcurrentLinkedQueue<>();
        private final Thread thread;
        private volatile boolean isStopped;

        GoodClient(ClientVersion version) {
            client = connect(version);
            ownTopic = topic + "-" + version.name();
            producer = client.producer(ProducerOptions.of("P-" + ownTopic).retries(0));
            producer.send(Outgoing.of(ownTopic, "first"));
            client.pushConsumer(
                    PushOptions.of("G-" + ownTopic, ownTopic), it -> received.add(it.body()));
            thread = Thread.ofPlatform().start(this::send);
        }

        private void send() {
            for (int i = 0; !isStopped && failures.isEmpty(); i++) {
                try {
                    producer.send(Outgoing.of(ownTopic, "good " + i));
                    sent.add("good " + i);
                } catch (RuntimeException failed) {
                    failures.add(failed.toString());
                }
            }
        }

        void check() throws InterruptedException {
            await().until(() -> sent.size() >= GOOD_MIN || !failures.isEmpty());
            isStopped = true;
            thread.join();
            assertEquals(List.of(), List.copyOf(failures), "seed " + seed);
            await().until(() -> received.containsAll(sent));
        }

        @Override
        public void close() {
            isStopped = true;
        }
    }
}
