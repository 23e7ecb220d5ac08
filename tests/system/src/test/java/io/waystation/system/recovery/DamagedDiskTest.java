package io.waystation.system.recovery;

import static io.waystation.system.drill.TestCluster.GROUP;
import static io.waystation.system.drill.TestCluster.LIMIT;
import static io.waystation.system.server.NodeKind.PROCESS;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.client.Message;
import io.waystation.client.Producer;
import io.waystation.client.ProducerOptions;
import io.waystation.client.PullResult;
import io.waystation.client.Puller;
import io.waystation.client.SendReceipt;
import io.waystation.client.Waystation;
import io.waystation.client.WaystationException;
import io.waystation.system.drill.TestCluster;
import io.waystation.wire.body.MessageQueue;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.DisabledIfSystemProperty;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Tests that real nodes repair damaged files automatically and lose no message. */
@DisabledIfSystemProperty(named = "server", matches = "rocketmq", disabledReason = "own formats")
@Tag("full")
@Tag("recovery")
final class DamagedDiskTest {
    private static final String TOPIC = "Damaged";
    private static final int MESSAGES = 8_000;
    private static final int PAGE_BYTES = 4096;
    private static final String PADDING = "x".repeat(1000);

    @ParameterizedTest
    @ValueSource(strings = {"sync", "raft"})
    void aFlippedBitAZeroedPageAndALostJournalAreRepaired(String strategy) throws Exception {
        Map<String, String> smallFiles =
                Map.of("store.segment.bytes", "1048576", "store.lmdb.bytes", "262144");
        try (TestCluster nodes = new TestCluster(PROCESS, 1, strategy, smallFiles)) {
            nodes.start();
            send(nodes);
            String master = nodes.master();
            List<String> slaves =
                    TestCluster.NAMES.stream().filter(node -> !node.equals(master)).toList();

            nodes.await("the message in a sealed segment", () -> flipBit(nodes, master));
            assertEquals(MESSAGES, read(nodes));
            awaitRepair(nodes, master);
            assertNotEquals(master, nodes.master());

            // Corrupt a page of a stopped slave. The background integrity check (the scrub) detects
            // it at most one minute after the node starts.
            String zeroed = slaves.getFirst();
            nodes.cluster().stop(zeroed);
            zeroALeaf(sealedFiles(nodes, zeroed).getFirst());
            nodes.cluster().start(List.of(zeroed), LIMIT);
            awaitRepair(nodes, zeroed);

            String unopened = slaves.getLast();
            nodes.cluster().kill(unopened);
            Files.delete(groups(nodes, unopened).resolve(GROUP + "/journal/journal.start"));
            nodes.cluster().start(List.of(unopened), LIMIT);
            awaitRepair(nodes, unopened);
            assertEquals(MESSAGES, read(nodes));
        }
    }

    private static void send(TestCluster nodes) {
        ProducerOptions options = ProducerOptions.group("P").timeoutMs((int) LIMIT.toMillis());
        try (Waystation client = nodes.connect();
                Producer producer = client.producer(options)) {
            List<CompletableFuture<SendReceipt>> sends =
                    IntStream.range(0, MESSAGES)
                            .mapToObj(i -> producer.sendAsync(Message.of(TOPIC, body(i))))
                            .toList();
            sends.forEach(CompletableFuture::join);
        }
    }

    private static String body(int message) {
        return "message " + message + PADDING;
    }

    /**
     * Reads the entire topic and returns the number of distinct messages. Retries a failed pull, as
     * a consumer does.
     */
    private static int read(TestCluster nodes) throws Exception {
        Set<String> bodies = new HashSet<>();
        try (Waystation client = nodes.connect()) {
            Puller puller = client.puller("C");
            for (MessageQueue queue : puller.queues(TOPIC)) {
                long end = puller.maxOffset(queue);
                long[] offset = {0};
                nodes.await(
                        "the end of " + queue,
                        () -> {
                            try {
                                PullResult result = puller.pull(queue, offset[0], "*", 1_000, 0);
                                result.messages().forEach(message -> bodies.add(message.text()));
                                offset[0] = result.nextOffset();
                            } catch (WaystationException damagedOrMoving) {
                                return false;
                            }
                            return offset[0] >= end;
                        });
            }
        }
        return bodies.size();
    }

    private static void awaitRepair(TestCluster nodes, String node) throws Exception {
        Path retained = groups(nodes, node).resolve(GROUP + ".damaged-1");
        nodes.await("the rebuild of " + node, () -> Files.exists(retained));
        awaitReplicationTo(nodes, node);
        nodes.cluster().awaitInSync(LIMIT);
        StringBuilder logs = new StringBuilder();
        for (String each : TestCluster.NAMES) {
            logs.append(Files.readString(nodes.home(each).resolve("log/waystation.log")));
        }
        assertTrue(logs.indexOf("REPLICA_DAMAGED: The replica on node " + node) >= 0);
    }

    /**
     * Sends a message and waits until the given node has committed it. Checking the in-sync set
     * would not be enough: an idle Raft leader still counts a replaced member as in sync until its
     * replacement has joined.
     */
    private static void awaitReplicationTo(TestCluster nodes, String node) throws Exception {
        long before = nodes.cluster().awaitMasters(LIMIT).master(GROUP).orElseThrow().committed();
        ProducerOptions options = ProducerOptions.group("P").timeoutMs((int) LIMIT.toMillis());
        try (Waystation client = nodes.connect();
                Producer producer = client.producer(options)) {
            producer.send(Message.of("Probe", node));
        }
        nodes.await(
                "a new message on " + node,
                () ->
                        nodes.cluster().status().replicas(GROUP).stream()
                                .anyMatch(replica ->
                                        replica.node().equals(node)
                                                && replica.committed() > before));
    }

    private static Path groups(TestCluster nodes, String node) {
        return nodes.home(node).resolve("data/groups");
    }

    private static List<Path> sealedFiles(TestCluster nodes, String node) throws IOException {
        try (Stream<Path> all = Files.list(groups(nodes, node).resolve(GROUP + "/segments"))) {
            return all.filter(segment -> Files.exists(segment.resolve("sealed")))
                    .map(segment -> segment.resolve("data.mdb"))
                    .sorted()
                    .toList();
        }
    }

    private static boolean flipBit(TestCluster nodes, String node) throws IOException {
        for (Path file : sealedFiles(nodes, node)) {
            int at = Files.readString(file, StandardCharsets.ISO_8859_1).indexOf(body(768));
            if (at >= 0) {
                overwrite(file, at, new byte[] {'m' ^ 1});
                return true;
            }
        }
        return false;
    }

    /**
     * Corrupts an LMDB file by zeroing the last leaf page of the most recently committed B-tree.
     * That page lists chunks of log records.
     */
    private static void zeroALeaf(Path file) throws IOException {
        ByteBuffer all = ByteBuffer.wrap(Files.readAllBytes(file)).order(ByteOrder.nativeOrder());
        int meta = all.getLong(144) > all.getLong(PAGE_BYTES + 144) ? 0 : PAGE_BYTES;
        int at = all.getInt(meta + 128) * PAGE_BYTES;
        while (all.getShort(at + 10) == 1) {
            int lastNode = all.getShort(at + all.getShort(at + 12) - 2);
            at = all.getInt(at + lastNode) * PAGE_BYTES;
        }
        overwrite(file, at, new byte[PAGE_BYTES]);
    }

    private static void overwrite(Path file, long offset, byte[] bytes) throws IOException {
        try (RandomAccessFile out = new RandomAccessFile(file.toFile(), "rw")) {
            out.seek(offset);
            out.write(bytes);
        }
    }
}
