package io.waystation.system.drill;

import static io.waystation.system.server.NodeKind.PROCESS;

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
 * Tests the rebuild of a replica with an empty disk after retention has deleted the start of the
 * log.
 */
@DisabledIfSystemProperty(
        named = "server",
        matches = "rocketmq",
        disabledReason = "a command of the node")
@Tag("full")
@Tag("recovery")
final class RebuildTest {
    private static final String TOPIC = "Rebuilt";
    private static final Duration TIMEOUT = TestCluster.LIMIT;
    private static final int LARGE_BYTES = 64 << 10;
    private static final int MESSAGES_PER_WAIT = 50;

    /**
     * The pause between sends. It keeps the volume so low that retention deletes none of the
     * messages that the test verifies.
     */
    private static final int PAUSE_MS = 25;

    /**
     * The cluster uses small segments and a small retention limit, so that old segments are deleted
     * soon.
     */
    private final TestCluster nodes =
            new TestCluster(
                    PROCESS,
                    1,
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
    void aReplicaWithAnEmptyDiskIsRebuiltUnderLoad() throws Exception {
        LocalCluster cluster = nodes.cluster();
        String master = nodes.master();
        String lost =
                TestCluster.NAMES.stream()
                        .filter(node -> !node.equals(master))
                        .findAny()
                        .orElseThrow();
        cluster.kill(lost);
        try (Waystation client =
                Waystation.connect(ClientOptions.of(cluster.nameServers()).routeRefreshMs(500))) {
            sendUntilOldestSegmentIsDeleted(client, lost);
            delete(data(lost));
            try (BackgroundProducer sending = new BackgroundProducer(client, 0, PAUSE_MS)) {
                sending.awaitMore();
                cluster.restart(lost, TIMEOUT);
                awaitTrue(() -> isLogged(lost, "Rebuilding the replica of group"));
                cluster.awaitInSync(TIMEOUT);
                sending.awaitMore();
                cluster.kill(nodes.master());
                sending.awaitMore();
                sending.end();
                assertEquals(List.of(), sending.failures());
                assertReadable(client, sending.receipts());
            }
        }
    }

    /** Sends until retention has deleted the oldest segment on every running node. */
    private void sendUntilOldestSegmentIsDeleted(Waystation client, String killed)
            throws Exception {
        Set<Path> oldest = new HashSet<>();
        try (BackgroundProducer sending = new BackgroundProducer(client, LARGE_BYTES, 0)) {
            sending.awaitMore();
            for (String node : TestCluster.NAMES) {
                if (!node.equals(killed)) {
                    oldest.add(oldestSegment(node));
                }
            }
            awaitTrue(() -> oldest.stream().noneMatch(Files::exists));
            sending.end();
        }
    }

    private Path oldestSegment(String node) {
        return await().atMost(TIMEOUT)
                .until(() -> segments(node), segments -> !segments.isEmpty())
                .getFirst();
    }

    /**
     * Returns a node's segment files, oldest first. The list may be empty while new messages are
     * only in the journal.
     */
    private List<Path> segments(String node) throws IOException {
        try (Stream<Path> segments = Files.list(data(node).resolve("segments"))) {
            return segments.sorted().toList();
        }
    }

    /** Returns the data directory of the node's replica. */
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
     * Checks that each message is readable at its acknowledged offset. This polls because during an
     * election reads go to a slave, which may lag.
     */
    private static void assertReadable(Waystation client, List<SendReceipt> receipts) {
        Puller puller = client.puller("Readers");
        List<SendReceipt> lost = new ArrayList<>(receipts);
        await().atMost(TIMEOUT)
                .untilAsserted(() -> {
                    lost.removeIf(receipt -> isReadable(puller, receipt));
                    assertEquals(List.of(), lost);
                });
    }

    private static boolean isReadable(Puller puller, SendReceipt receipt) {
        PullResult result =
                PlannedLoad.retry(() -> puller.pull(receipt.queue(), receipt.offset(), "*", 1, 0));
        return !result.messages().isEmpty()
                && result.messages().getFirst().id().equals(receipt.id());
    }

    private static void awaitTrue(Callable<Boolean> condition) {
        await().atMost(TIMEOUT).pollInterval(Duration.ofMillis(200)).until(condition);
    }

    /** Sends messages synchronously on a background thread until it is stopped. */
    private static final class BackgroundProducer implements AutoCloseable {
        private final Producer producer;
        private final byte[] body;
        private final int pauseMs;
        private final Thread thread;
        private final List<SendReceipt> receipts = new ArrayList<>();
        private final List<String> failures = new ArrayList<>();
        private volatile boolean stopped;

        BackgroundProducer(Waystation client, int bytes, int pauseMs) {
            this.pauseMs = pauseMs;
            ProducerOptions options =
                    ProducerOptions.group("Senders").timeoutMs((int) TIMEOUT.toMillis());
            producer = client.producer(options);
            body = new byte[bytes + 1];
            new Random(bytes).nextBytes(body);
            thread = Thread.ofPlatform().name("sending").start(this::send);
        }

        private void send() {
            while (!stopped) {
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
            awaitTrue(() -> receipts().size() >= before + MESSAGES_PER_WAIT);
        }

        synchronized List<SendReceipt> receipts() {
            return List.copyOf(receipts);
        }

        synchronized List<String> failures() {
            return List.copyOf(failures);
        }

        void end() throws InterruptedException {
            stopped = true;
            thread.join();
        }

        @Override
        public void close() throws InterruptedException {
            end();
            producer.close();
        }
    }
}
