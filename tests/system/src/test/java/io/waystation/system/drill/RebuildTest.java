package io.waystation.system.drill;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.waystation.client.ClientOptions;
import io.waystation.client.Message;
import io.waystation.client.Producer;
import io.waystation.client.ProducerOptions;
import io.waystation.client.PullResult;
import io.waystation.client.Puller;
import io.waystation.client.SendReceipt;
import io.waystation.client.Waystation;
import io.waystation.drill.cluster.LocalCluster;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledIfSystemProperty;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;

/**
 * A disk is lost and replaced by an empty one, when the log no longer reaches back to its start.
 */
@DisabledIfSystemProperty(
        named = "server",
        matches = "rocketmq",
        disabledReason = "a command of the node")
@Tag("full")
@Tag("recovery")
final class RebuildTest {
    private static final String TOPIC = "Rebuilt";
    private static final Duration LIMIT = ThreeNodes.LIMIT;
    private static final int LARGE_BYTES = 64 << 10;
    private static final int SOME = 50;

    /** So few are sent that the log reaches back to the first of them all the time. */
    private static final int PAUSE_MS = 25;

    /** Small files, so that old ones go soon; and whoever lags may still become master. */
    private final ThreeNodes nodes =
            new ThreeNodes(
                    "sync",
                    Map.of("store.segment.bytes", "1048576", "broker.retention.bytes", "8388608"));

    @BeforeEach
    void start() {
        nodes.start();
    }

    @AfterEach
    void stop() {
        nodes.close();
    }

    @Test
    void aReplicaWithAnEmptyDiskIsRebuiltWhileSendsGoOn() throws Exception {
        LocalCluster cluster = nodes.cluster();
        String master = nodes.master();
        String lost =
                ThreeNodes.NAMES.stream()
                        .filter(node -> !node.equals(master))
                        .findAny()
                        .orElseThrow();
        cluster.kill(lost);
        try (Waystation client =
                Waystation.connect(ClientOptions.of(cluster.nameServers()).routeRefreshMs(500))) {
            sendUntilTheStartIsGone(client, lost);
            delete(data(lost));
            try (Sending sending = new Sending(client, 0, PAUSE_MS)) {
                sending.awaitMore();
                cluster.restart(lost, LIMIT);
                awaitTrue(() -> isLogged(lost, "Rebuilding the replica of group"));
                cluster.awaitInSync(LIMIT);
                sending.awaitMore();
                cluster.kill(nodes.master());
                sending.awaitMore();
                sending.end();
                assertEquals(List.of(), sending.failures());
                assertReadable(client, sending.receipts());
            }
        }
    }

    /** The oldest part of the log is on no disk of those nodes that run. */
    private void sendUntilTheStartIsGone(Waystation client, String killed) throws Exception {
        Set<Path> oldest = new HashSet<>();
        try (Sending sending = new Sending(client, LARGE_BYTES, 0)) {
            sending.awaitMore();
            for (String node : ThreeNodes.NAMES) {
                if (!node.equals(killed)) {
                    oldest.add(oldestSegment(node));
                }
            }
            awaitTrue(() -> oldest.stream().noneMatch(Files::exists));
            sending.end();
        }
    }

    private Path oldestSegment(String node) {
        return await().atMost(LIMIT)
                .until(() -> segments(node), segments -> !segments.isEmpty())
                .getFirst();
    }

    /** Oldest first; what was received is for a moment in the journal alone. */
    private List<Path> segments(String node) throws IOException {
        try (Stream<Path> segments = Files.list(data(node).resolve("segments"))) {
            return segments.sorted().toList();
        }
    }

    /** Of its replica; the node's name is also the folder of its home. */
    private Path data(String node) {
        return nodes.home(node).resolve("data").resolve("groups").resolve("g1");
    }

    private boolean isLogged(String node, String text) throws IOException {
        try (Stream<Path> logs = Files.list(nodes.home(node).resolve("log"))) {
            for (Path log : (Iterable<Path>) logs::iterator) {
                if (Files.readString(log, StandardCharsets.ISO_8859_1).contains(text)) {
                    return true;
                }
            }
            return false;
        }
    }

    private static void delete(Path data) throws IOException {
        try (Stream<Path> all = Files.walk(data).sorted(Comparator.reverseOrder())) {
            for (Path path : (Iterable<Path>) all::iterator) {
                Files.delete(path);
            }
        }
    }

    /**
     * What was acknowledged is where it was said to be; a slave, which is read while an election is
     * under way, has it a little later.
     */
    private static void assertReadable(Waystation client, List<SendReceipt> receipts) {
        Puller puller = client.puller("Readers");
        List<SendReceipt> lost = new ArrayList<>(receipts);
        await().atMost(LIMIT)
                .untilAsserted(
                        () -> {
                            lost.removeIf(receipt -> isReadable(puller, receipt));
                            assertEquals(List.of(), lost);
                        });
    }

    private static boolean isReadable(Puller puller, SendReceipt receipt) {
        PullResult result =
                PlannedLoad.insist(() -> puller.pull(receipt.queue(), receipt.offset(), "*", 1, 0));
        return !result.messages().isEmpty()
                && result.messages().getFirst().id().equals(receipt.id());
    }

    private static void awaitTrue(Callable<Boolean> condition) {
        await().atMost(LIMIT).pollInterval(Duration.ofMillis(200)).until(condition);
    }

    /** Sends one message after the other until it is told to end. */
    private static final class Sending implements AutoCloseable {
        private final Producer producer;
        private final byte[] body;
        private final int pauseMs;
        private final Thread thread;
        private final List<SendReceipt> receipts = new ArrayList<>();
        private final List<String> failures = new ArrayList<>();
        private volatile boolean isOver;

        Sending(Waystation client, int bytes, int pauseMs) {
            this.pauseMs = pauseMs;
            ProducerOptions options =
                    ProducerOptions.group("Senders").timeoutMs((int) LIMIT.toMillis());
            producer = client.producer(options);
            body = new byte[bytes + 1];
            new Random(bytes).nextBytes(body);
            thread = Thread.ofPlatform().name("sending").start(this::send);
        }

        private void send() {
            while (!isOver) {
                try {
                    SendReceipt receipt = producer.send(Message.of(TOPIC, body));
                    synchronized (this) {
                        receipts.add(receipt);
                    }
                } catch (RuntimeException e) {
                    synchronized (this) {
                        failures.add(e.toString());
                    }
                }
                LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(pauseMs));
            }
        }

        void awaitMore() {
            int before = receipts().size();
            awaitTrue(() -> receipts().size() >= before + SOME);
        }

        synchronized List<SendReceipt> receipts() {
            return List.copyOf(receipts);
        }

        synchronized List<String> failures() {
            return List.copyOf(failures);
        }

        void end() throws InterruptedException {
            isOver = true;
            thread.join();
        }

        @Override
        public void close() throws InterruptedException {
            end();
            producer.close();
        }
    }
}
