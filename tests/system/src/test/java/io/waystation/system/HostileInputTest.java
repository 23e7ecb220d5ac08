package io.waystation.system;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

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
import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ThreadLocalRandom;
import java.util.random.RandomGenerator;
import java.util.random.RandomGeneratorFactory;

/**
 * Bad input at the ports of a running node, a connection for each, while good clients go on: {@code
 * -Dseed=} repeats a run, {@code -Dhostile=} says how many connections.
 */
final class HostileInputTest extends ClientTest {
    private static final int ROUNDS = 4;

    /** A node that has just started grows for a while, and longer on a busy machine. */
    private static final int ROUNDS_MAX = 12;

    /** Of a round, by the connection: what leaks grows in every round. */
    private static final double GROWTH_KIB_MAX = 32;

    private static final int GC_TIMES = 3;
    private static final int GOOD_MIN = 100;

    /** The tool gives up after 10 s otherwise. */
    private static final String ATTACH_PATIENTLY = "-J-Dsun.tools.attach.attachTimeout=120000";

    /** Opened by a round, for the store and the good clients are at work. */
    private static final int FILES_SLACK = 4;

    /** A heap of one size, so that what grows is not the heap. */
    private static final OwnServer WATCHED =
            new OwnServer(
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
    private final List<String> wrong = new ArrayList<>();

    @Override
    MessageServer server() {
        return WATCHED.get();
    }

    @AfterAll
    static void endServer() {
        WATCHED.close();
    }

    @Test
    void harmsNobodyElse() throws Exception {
        assumeTrue(ServerKind.chosen() == ServerKind.WAYSTATION);
        int count =
                Integer.getInteger("hostile", Boolean.getBoolean("waystation.full") ? 1500 : 300);
        System.out.println("hostile input: seed " + seed + ", connections " + count);
        int ofRound = count / ROUNDS;
        ProcessCost cost = new ProcessCost(server()::pids);
        try (Good older = new Good(ClientVersion.V4_9_8);
                Good newer = new Good(ClientVersion.V5_5_0_BINARY)) {
            attack(ofRound);
            collectGarbage();
            List<Double> grownKiB = new ArrayList<>();
            List<Long> openedFiles = new ArrayList<>();
            for (int i = 1;
                    i < ROUNDS || (i < ROUNDS_MAX && Collections.min(grownKiB) >= GROWTH_KIB_MAX);
                    i++) {
                long filesBefore = cost.openFiles();
                double beforeMiB = cost.rssAnonMiB();
                attack(ofRound);
                collectGarbage();
                grownKiB.add((cost.rssAnonMiB() - beforeMiB) * 1024 / ofRound);
                openedFiles.add(cost.openFiles() - filesBefore);
            }
            System.out.println("grown by KiB a connection: " + grownKiB);
            System.out.println("files opened by a round: " + openedFiles);
            // The compiler takes memory, too, whenever it gets to it.
            assertTrue(
                    Collections.min(grownKiB) < GROWTH_KIB_MAX,
                    () -> "grown by KiB a connection: " + grownKiB + ", seed " + seed);
            assertTrue(
                    Collections.min(openedFiles) <= FILES_SLACK,
                    () -> "files opened by a round: " + openedFiles + ", seed " + seed);
            older.check();
            newer.check();
        }
        assertEquals(List.of(), wrong, "seed " + seed);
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
            wrong.add(input.kind() + ": not closed");
        }
        if (!input.codes().isEmpty()) {
            OptionalInt code = connection.readCode();
            if (code.isEmpty() || !input.codes().contains(code.getAsInt())) {
                wrong.add(input.kind() + ": answered with " + code);
            }
        }
    }

    /** Leaks are seen when what nobody holds any more is collected. */
    private void collectGarbage() throws IOException, InterruptedException {
        String jcmd = Path.of(System.getProperty("java.home"), "bin", "jcmd").toString();
        for (int i = 0; i < GC_TIMES; i++) {
            String pid = server().pids().getFirst().toString();
            assertEquals(
                    0, new ProcessBuilder(jcmd, ATTACH_PATIENTLY, pid, "GC.run").start().waitFor());
            attack(10);
        }
    }

    /** A line for each connection at the most, none of a leak, none of a fault of the node's. */
    private void checkLog(int count) throws IOException {
        List<String> lines = Files.readAllLines(server().folder().resolve("log/waystation.log"));
        assertEquals(List.of(), lines.stream().filter(line -> line.contains("LEAK")).toList());
        assertEquals(List.of(), lines.stream().filter(line -> line.contains("ERROR")).toList());
        long warnings = lines.stream().filter(line -> line.contains(" WARN ")).count();
        assertTrue(warnings > 0 && warnings <= count + 60L * GC_TIMES, warnings + " lines");
    }

    /** A client that sends and receives all the while; its first failure is kept. */
    private final class Good implements AutoCloseable {
        private final RocketClient client;
        private final Producer producer;
        private final String own;
        private final Set<String> sent = ConcurrentHashMap.newKeySet();
        private final Set<String> received = ConcurrentHashMap.newKeySet();
        private final Collection<String> failures = new ConcurrentLinkedQueue<>();
        private final Thread thread;
        private volatile boolean isEnded;

        Good(ClientVersion version) {
            client = connect(version);
            own = topic + "-" + version.name();
            producer = client.producer(ProducerOptions.of("P-" + own).retries(0));
            producer.send(Outgoing.of(own, "first"));
            client.pushConsumer(PushOptions.of("G-" + own, own), it -> received.add(it.body()));
            thread = Thread.ofPlatform().start(this::send);
        }

        private void send() {
            for (int i = 0; !isEnded && failures.isEmpty(); i++) {
                try {
                    producer.send(Outgoing.of(own, "good " + i));
                    sent.add("good " + i);
                } catch (RuntimeException failed) {
                    failures.add(failed.toString());
                }
            }
        }

        void check() throws InterruptedException {
            await().until(() -> sent.size() >= GOOD_MIN || !failures.isEmpty());
            isEnded = true;
            thread.join();
            assertEquals(List.of(), List.copyOf(failures), "seed " + seed);
            await().until(() -> received.containsAll(sent));
        }

        @Override
        public void close() {
            isEnded = true;
        }
    }
}
