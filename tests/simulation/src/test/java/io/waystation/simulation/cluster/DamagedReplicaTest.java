package io.waystation.simulation.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.broker.group.lifecycle.GroupStatus.Role;
import io.waystation.broker.node.Broker;
import io.waystation.broker.node.HostedGroup;
import io.waystation.broker.replica.RetainedStore;
import io.waystation.broker.replica.RetainedStores;
import io.waystation.broker.replica.scrub.ScrubTarget;
import io.waystation.broker.replica.scrub.Scrubber;
import io.waystation.internal.env.ThreadEnvironment;
import io.waystation.spi.NodeId;
import io.waystation.wire.ResponseCode;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Tests that corruption found by a consumer, by a peer or at startup is repaired, and that an
 * intact copy is never discarded.
 */
@Execution(ExecutionMode.CONCURRENT)
class DamagedReplicaTest {
    private static final String TOPIC = "T";
    private static final NodeId N1 = ThreeBrokers.NODES.get(0);
    private static final NodeId N2 = ThreeBrokers.NODES.get(1);
    private static final NodeId N3 = ThreeBrokers.NODES.get(2);

    /**
     * The number of messages to send. Their total size exceeds both the store's in-memory cache of
     * recent records and the log range that replicas compare at startup.
     */
    private static final int MESSAGES = 40;

    /** After a flush, the cache keeps one block with the newest records. */
    private static final int CACHE_BLOCK_BYTES = 1 << 20;

    private static final int PAGE_BYTES = 4096;
    private static final String PADDING = "x".repeat(70_000);

    private final ThreeBrokers brokers;
    private final GroupOperator operator;
    private final Map<Long, String> sent = new TreeMap<>();

    DamagedReplicaTest(@TempDir Path directory) {
        brokers = GroupOperator.startBrokers(directory);
        operator = new GroupOperator(brokers);
    }

    @AfterEach
    void close() {
        brokers.close();
    }

    @Test
    @Tag("full")
    @Tag("accidents")
    void consumerReceivesAllMessagesAfterBitFlipOnMaster() throws Exception {
        readerFindsDamage("sync");
    }

    @ParameterizedTest
    @ValueSource(strings = {"async", "raft"})
    @Tag("full")
    @Tag("accidents")
    void readerFindsDamage(String strategy) throws Exception {
        fill(strategy);
        brokers.controller().grantHandOversTo(N2);
        flipBit(N1, 3);
        assertEquals(sent, consume());
        assertRepaired(N1);
        assertTrue(reportsDamage(brokers.awaitSettled(), N1), "the master repeats the alarm");
    }

    @ParameterizedTest
    @ValueSource(strings = {"sync", "raft"})
    @Tag("full")
    @Tag("accidents")
    void aZeroedLeafRaisesTheAlarmAndTheReplicaIsRebuilt(String strategy) throws Exception {
        fill(strategy);
        // One flush may write all messages to a single segment, which is sealed only by the next
        // flush. So wait for the flush, then send another message.
        brokers.await("the last message in a segment", () -> hasFlushedAll(N3));
        sent.putAll(operator.send(TOPIC, "next", 1));
        brokers.await(
                "a sealed segment",
                () ->
                        brokers.segments(N3).size() > 1
                                && Files.exists(brokers.segments(N3).getFirst().resolve("sealed")));
        brokers.stop(N3);
        zeroLastLeaf(brokers.segments(N3).getFirst().resolve("data.mdb"));
        brokers.start(N3);
        // Run the scrubber (the background integrity check), which finds the corruption if startup
        // has not already found it.
        ScrubTarget target = brokers.broker(N3).maintenance().scrubTarget();
        try (Scrubber _ =
                new Scrubber(
                        new Scrubber.Options(1, 16 << 20, 10),
                        () -> List.of(target),
                        new ThreadEnvironment((name, failure) -> failure.printStackTrace()))) {
            brokers.await("the alarm", () -> reportsDamage(N1, N3));
        }
        assertRepaired(N3);
        assertEquals(sent, consume());
    }

    private boolean hasFlushedAll(NodeId node) throws IOException {
        for (Path segment : brokers.segments(node)) {
            if (indexOf(segment.resolve("data.mdb"), MESSAGES - 1) >= 0) {
                return true;
            }
        }
        return false;
    }

    /**
     * Zeroes the last leaf page of an LMDB file, found by descending from the root page of the
     * newest commit.
     */
    private static void zeroLastLeaf(Path file) throws IOException {
        byte[] bytes = Files.readAllBytes(file);
        ByteBuffer all = ByteBuffer.wrap(bytes).order(ByteOrder.nativeOrder());
        int meta = all.getLong(144) > all.getLong(PAGE_BYTES + 144) ? 0 : PAGE_BYTES;
        int at = all.getInt(meta + 128) * PAGE_BYTES;
        while (all.getShort(at + 10) == 1) {
            at = all.getInt(at + all.getShort(at + all.getShort(at + 12) - 2)) * PAGE_BYTES;
        }
        Files.write(file, all.put(at, new byte[PAGE_BYTES]).array());
    }

    @ParameterizedTest
    @ValueSource(strings = {"sync", "raft"})
    @Tag("full")
    @Tag("accidents")
    void aSourceWithUnknownDamageIsNotCopied(String strategy) throws Exception {
        fill(strategy);
        brokers.controller().grantHandOversTo(N2);
        flipBit(N1, 3);
        flipBit(N2, 7);
        findDamage(N1, 3);
        brokers.await("the damage on n2 to be found", () -> !isIntact(N2));
        brokers.controller().grantHandOversTo(N3);
        assertRepaired(N1, N2);
        assertEquals(sent, consume());
    }

    @Test
    @Tag("full")
    @Tag("accidents")
    void aDamagedMasterHandsOverToTheHealthyReplica() throws Exception {
        fill("sync");
        flipBit(N1, 3);
        flipBit(N2, 7);
        findDamage(N1, 3);
        findDamage(N2, 7);
        brokers.await(
                "the damage on n2 to be known",
                () -> reportsDamage(N1, N2) || !retained(N2).isEmpty());
        // The controller's own choice is the wrong one.
        brokers.controller().grantHandOversTo(N2);
        assertRepaired(N1, N2);
        assertEquals(N3, brokers.awaitSettled());
    }

    @Test
    @Tag("full")
    @Tag("accidents")
    void aDamagedSlaveIsRebuiltFromAHealthySlaveIfTheMasterIsDamagedToo() throws Exception {
        fill("sync");
        flipBit(N1, 3);
        flipBit(N2, 7);
        findDamage(N1, 3);
        findDamage(N2, 7);
        brokers.await("the rebuild of n2", () -> !retained(N2).isEmpty());
        assertEquals(N1, brokers.awaitSettled());
        operator.handOver(N3);
        assertRepaired(N1, N2);
    }

    @Test
    @Tag("full")
    @Tag("accidents")
    void replicasThatAreAllDamagedKeepTheirStoresAndServeEverythingTogether() throws Exception {
        fill("raft");
        flipBit(N1, 3);
        flipBit(N2, 7);
        flipBit(N3, 11);
        findDamage(N1, 3);
        Broker first = brokers.broker(N1);
        brokers.await(
                "n1 to leave, find no intact source and return", () -> brokers.broker(N1) != first);
        assertEquals(sent, consume());
        brokers.await(
                "all replicas to be back with their damage",
                () -> {
                    for (NodeId node : ThreeBrokers.NODES) {
                        if (isIntact(node) || brokers.status(node).role() == Role.STOPPED) {
                            return false;
                        }
                    }
                    return true;
                });
        operator.send(TOPIC, "later", 1);
        ThreeBrokers.NODES.forEach(node -> assertEquals(List.of(), retained(node)));
    }

    @ParameterizedTest
    @ValueSource(strings = {"sync", "raft"})
    @Tag("full")
    @Tag("accidents")
    void catchUpContinuesFromAnotherReplicaAfterCorruption(String strategy) throws Exception {
        useStrategy(strategy);
        brokers.stop(N3);
        send();
        flipBit(N1, 3);
        brokers.controller().grantHandOversTo(N2);
        brokers.start(N3);
        assertRepaired(N1);
    }

    @Test
    @Tag("full")
    @Tag("accidents")
    void aDamagedMasterKeepsServingWhileAPeerCannotCatchUp() throws Exception {
        useStrategy("async");
        brokers.stop(N2);
        brokers.stop(N3);
        send();
        flipBit(N1, 3);
        Broker damaged = brokers.broker(N1);
        brokers.start(N3);
        brokers.await("the alarm", () -> reportsDamage(N1, N1));
        try (RawClient client = new RawClient(damaged.endpoint())) {
            assertEquals(ResponseCode.SUCCESS, client.send(TOPIC, "later").code());
            assertNull(client.tryRead(TOPIC, 3));
            assertEquals(sent.get(4L), client.tryRead(TOPIC, 4));
        }
        assertSame(damaged, brokers.broker(N1));

        brokers.stop(N3);
        brokers.stop(N1);
        brokers.start(N1);
        assertTrue(reportsDamage(N1, N1), "the damage is remembered");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @Tag("full")
    @Tag("accidents")
    void anElectedReplicaWhoseLastRecordIsDamagedIsReplaced(boolean isAhead) throws Exception {
        fill("async");
        // Disconnecting the controller first keeps all three replicas in the in-sync set, as in a
        // power failure.
        ThreeBrokers.NODES.forEach(brokers.controller()::cut);
        brokers.stop(N2);
        brokers.stop(N3);
        if (isAhead) {
            try (RawClient client = new RawClient(brokers.broker(N1).endpoint())) {
                assertEquals(ResponseCode.SUCCESS, client.send(TOPIC, "only on n1").code());
            }
        }
        brokers.stop(N1);
        flipBit(N1, MESSAGES - 1);
        brokers.controller().grantHandOversTo(N2);

        HostedGroup damaged = brokers.startHosted(N1);
        brokers.start(N2);
        brokers.start(N3);
        if (isAhead) {
            brokers.await("n1 to stop", () -> damaged.broker() == null);
            brokers.expireLease(N1, 0);
        }

        assertRepaired(N1);
    }

    @ParameterizedTest
    @CsvSource({"sync,journal", "raft,journal", "sync,state", "async,replica-id"})
    @Tag("full")
    @Tag("accidents")
    void aStoreThatDoesNotOpenIsRetainedAndRebuilt(String strategy, String part) throws Exception {
        fill(strategy);
        brokers.stop(N3);
        truncateFiles(N3, part);
        brokers.startHosted(N3);
        assertRepaired(N3);
    }

    @Test
    @Tag("full")
    @Tag("accidents")
    void aStoreThatDoesNotOpenStaysInPlaceUntilThereIsAMaster() throws Exception {
        fill("sync");
        ThreeBrokers.NODES.reversed().forEach(brokers::stop);
        truncateFiles(N3, "journal");
        HostedGroup group = brokers.startHosted(N3);
        long untilNs = System.nanoTime() + TimeUnit.SECONDS.toNanos(4);
        brokers.await(
                "several rounds without a master",
                () -> {
                    assertNull(group.broker());
                    assertEquals(List.of(), retained(N3));
                    return System.nanoTime() - untilNs > 0;
                });
        brokers.start(N1);
        brokers.start(N2);
        assertRepaired(N3);
    }

    private void fill(String strategy) throws Exception {
        useStrategy(strategy);
        send();
        brokers.awaitEqual();
    }

    private void useStrategy(String strategy) {
        if (!strategy.equals("sync")) {
            operator.changeStrategy(strategy);
        }
        operator.handOver(N1);
    }

    private void send() {
        for (int i = 0; i < MESSAGES; i++) {
            sent.putAll(operator.send(TOPIC, marker(i) + PADDING, 1));
        }
    }

    private static String marker(int message) {
        return "message " + message + ":";
    }

    /** Flips one bit of a message, once it is in a segment and no longer in memory. */
    private void flipBit(NodeId node, int message) throws IOException {
        brokers.await(
                "the last message in a segment",
                () ->
                        hasFlushedAll(node)
                                && (Files.exists(
                                                brokers.segments(node).getFirst().resolve("sealed"))
                                        || brokers.segments(node).size() == 1));
        // A flush frees the cache only after it has written the segment and the state.
        brokers.await(
                "the older messages to leave the cache",
                () -> brokers.disk(node).cachedBytes() <= CACHE_BLOCK_BYTES);
        for (Path segment : brokers.segments(node)) {
            Path file = segment.resolve("data.mdb");
            int at = indexOf(file, message);
            if (at >= 0) {
                try (RandomAccessFile out = new RandomAccessFile(file.toFile(), "rw")) {
                    out.seek(at);
                    out.write('m' ^ 1);
                }
            }
        }
    }

    private static int indexOf(Path file, int message) throws IOException {
        return Files.exists(file)
                ? Files.readString(file, StandardCharsets.ISO_8859_1).indexOf(marker(message))
                : -1;
    }

    private void truncateFiles(NodeId node, String part) throws IOException {
        try (Stream<Path> files = Files.walk(brokers.directory(node).resolve(part))) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                Files.write(file, new byte[0]);
            }
        }
    }

    private void findDamage(NodeId node, int message) throws Exception {
        try (RawClient client = new RawClient(brokers.broker(node).endpoint())) {
            brokers.await("a failed pull", () -> client.tryRead(TOPIC, message) == null);
        }
    }

    /** Reads one message at a time from the current master, and retries as a consumer does. */
    private Map<Long, String> consume() {
        Map<Long, String> received = new TreeMap<>();
        brokers.await(
                "all messages",
                () -> {
                    for (NodeId node : ThreeBrokers.NODES) {
                        if (brokers.status(node).role() == Role.MASTER) {
                            readAvailable(node, received);
                        }
                    }
                    return received.size() >= sent.size();
                });
        return received;
    }

    private void readAvailable(NodeId node, Map<Long, String> received) throws Exception {
        try (RawClient client = new RawClient(brokers.broker(node).endpoint())) {
            for (String body = client.tryRead(TOPIC, received.size());
                    body != null;
                    body = client.tryRead(TOPIC, received.size())) {
                received.put((long) received.size(), body);
            }
        }
    }

    private boolean isIntact(NodeId node) {
        return !Files.exists(brokers.directory(node).resolve("damaged"))
                && retained(node).isEmpty();
    }

    private List<RetainedStore> retained(NodeId node) {
        return RetainedStores.beside(brokers.directory(node)).list().stream()
                .filter(store -> store.cause() == RetainedStore.Cause.DAMAGED)
                .toList();
    }

    private boolean reportsDamage(NodeId reporter, NodeId subject) throws Exception {
        try (RawClient client = new RawClient(brokers.broker(reporter).endpoint())) {
            return client.alarms().stream()
                    .anyMatch(alarm ->
                            alarm.kind().equals(ScrubTarget.ALARM)
                                    && alarm.subject().equals(subject.value()));
        }
    }

    private void assertRepaired(NodeId... nodes) throws Exception {
        for (NodeId node : nodes) {
            brokers.await("the rebuild of " + node, () -> !retained(node).isEmpty());
        }
        sent.putAll(operator.send(TOPIC, "after", 1));
        brokers.awaitEqual();
        for (NodeId node : ThreeBrokers.NODES) {
            operator.assertStored(node, TOPIC, sent);
            assertFalse(reportsDamage(node, node));
            assertEquals(List.of(nodes).contains(node) ? 1 : 0, retained(node).size());
        }
    }
}
