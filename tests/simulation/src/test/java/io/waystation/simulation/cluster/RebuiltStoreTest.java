package io.waystation.simulation.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.broker.group.config.GroupSetup;
import io.waystation.broker.node.Broker;
import io.waystation.broker.replica.NodeQuarantine;
import io.waystation.broker.replica.RetainedStore;
import io.waystation.broker.replica.RetainedStores;
import io.waystation.internal.env.ThreadEnvironment;
import io.waystation.internal.replication.KeptTail;
import io.waystation.replication.masterslave.AsyncStrategy;
import io.waystation.replication.masterslave.SyncStrategy;
import io.waystation.spi.NodeId;
import io.waystation.spi.WaystationException;
import io.waystation.store.lmdb.LmdbGroupStoreProvider;
import io.waystation.wire.ResponseCode;
import io.waystation.wire.message.StoredMessage;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;

/**
 * Tests whether a store that is replaced by a rebuild is deleted or retained, and how a retained
 * store is read.
 */
@Tag("full")
@Tag("accidents")
@Execution(ExecutionMode.CONCURRENT)
class RebuiltStoreTest {
    private static final String TOPIC = "T";
    private static final NodeId N1 = ThreeBrokers.NODES.get(0);
    private static final NodeId N2 = ThreeBrokers.NODES.get(1);
    private static final NodeId N3 = ThreeBrokers.NODES.get(2);
    private static final GroupSetup.Retention SHORT = new GroupSetup.Retention(0, 4 << 20, 100);

    @TempDir Path directory;

    @ParameterizedTest
    @ValueSource(strings = {"sync", "raft"})
    void aReplicaThatOnlyFellBehindLeavesNoStore(String strategy) throws Exception {
        try (ThreeBrokers brokers =
                strategy.equals("raft")
                        ? new ThreeBrokers(directory, ReplicatedBrokersTest::raft, SHORT)
                        : new ThreeBrokers(directory, SyncStrategy::new, SHORT)) {
            brokers.setDesiredMembers(ThreeBrokers.NODES);
            new GroupOperator(brokers).send(TOPIC, "before", 10);
            brokers.awaitEqual();
            NodeId behind = brokers.awaitSettled();
            brokers.kill(behind);
            sendUntilSegmentsExpire(brokers);

            awaitRebuild(brokers, behind);

            assertEquals(List.of(), RetainedStores.beside(brokers.directory(behind)).list());
        }
    }

    @Test
    void anOverruledStoreIsRetainedIfRetentionHasDeletedTheFork() throws Exception {
        try (ThreeBrokers brokers = new ThreeBrokers(directory, AsyncStrategy::new, SHORT)) {
            GroupOperator operator = new GroupOperator(brokers);
            operator.send(TOPIC, "before", 1);
            operator.handOver(N1);
            brokers.kill(N2);
            brokers.kill(N3);
            Collection<String> lost = operator.send(TOPIC, "overruled", 2_500).values();
            brokers.awaitEqual();
            brokers.kill(N1);
            brokers.start(N2);
            brokers.start(N3);
            operator.electUnclean(N2);
            sendUntilSegmentsExpire(brokers);

            awaitRebuild(brokers, N1);

            try (NodeQuarantine quarantine = quarantine(brokers, N1)) {
                List<String> all = read(brokers, quarantine, "g1.rebuilt-1", 0);
                assertTrue(all.containsAll(lost), all.size() + " messages");
                assertEquals(
                        all.subList(2_100, all.size()),
                        read(brokers, quarantine, "g1.rebuilt-1", 2_100));
                brokers.await("the alarm", () -> !quarantine.alarms().isEmpty());
                quarantine.list().forEach(entry -> quarantine.remove(entry.id()));
                brokers.await("the alarm to clear", () -> quarantine.alarms().isEmpty());
            }
        }
    }

    @Test
    void aDamagedStoreYieldsItsIntactMessagesAndTimersOlderThanItsLog() throws Exception {
        try (ThreeBrokers brokers = new ThreeBrokers(directory, SyncStrategy::new, SHORT)) {
            NodeId master = brokers.awaitSettled();
            brokers.awaitInSync();
            try (RawClient client = new RawClient(brokers.broker(master).endpoint())) {
                String delay = "TIMER_DELAY_SEC" + (char) 1 + "3000" + (char) 2;
                assertEquals(ResponseCode.SUCCESS, client.send(TOPIC, "timer", delay).code());
            }
            sendUntilSegmentsExpire(brokers);
            new GroupOperator(brokers).send(TOPIC, "last", 1);
            brokers.awaitEqual();
            brokers.stop(N3);
            List<Path> segments = brokers.segments(N3);
            Path file = segments.get(segments.size() - 2).resolve("data.mdb");
            try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
                channel.write(ByteBuffer.allocate(128 << 10), 64 << 10);
            }
            RetainedStores.beside(brokers.directory(N3))
                    .retain(
                            ThreeBrokers.GROUP,
                            brokers.directory(N3),
                            RetainedStore.Cause.DAMAGED,
                            "zeroed");

            try (NodeQuarantine quarantine = quarantine(brokers, N3)) {
                List<String> all = read(brokers, quarantine, "g1.damaged-1", 0);
                assertEquals(List.of("timer", "last 0"), List.of(all.getFirst(), all.getLast()));
                String detail = quarantine.list().getLast().detail();
                assertTrue(detail.matches("zeroed; [0-9]+ damaged records .*"), detail);
                assertEquals(detail, "zeroed; " + quarantine.omission("g1.damaged-1"));
            }
        }
    }

    @Test
    void aReclaimedStoreYieldsItsUnreadAndScheduledMessagesInPages() throws Exception {
        try (ThreeBrokers brokers = new ThreeBrokers(directory, SyncStrategy::new)) {
            GroupOperator operator = new GroupOperator(brokers);
            operator.send(TOPIC, "unread", 2);
            NodeId master = brokers.awaitSettled();
            try (RawClient client = new RawClient(brokers.broker(master).endpoint())) {
                String delay = "TIMER_DELAY_SEC" + (char) 1 + "3000" + (char) 2;
                assertEquals(ResponseCode.SUCCESS, client.send(TOPIC, "timer", delay).code());
                brokers.await(
                        "a rewrite", new PurgedTraffic(client, brokers.directory(master))::advance);
            }
            operator.send(TOPIC, "last", 1);
            brokers.kill(master);
            RetainedStores.beside(brokers.directory(master))
                    .retain(
                            ThreeBrokers.GROUP,
                            brokers.directory(master),
                            RetainedStore.Cause.REMOVED,
                            "");

            try (NodeQuarantine quarantine = quarantine(brokers, master)) {
                List<String> all = read(brokers, quarantine, "g1.removed-1", 0);
                assertEquals(List.of("unread 0", "unread 1", "timer"), all.subList(0, 3));
                assertEquals("last 0", all.getLast());
                assertEquals(all.size(), quarantine.list().getLast().messages());
                for (int from : List.of(2, 4)) {
                    assertEquals(
                            all.subList(from, all.size()),
                            read(brokers, quarantine, "g1.removed-1", from));
                }
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"overwritten", "emptied", "deleted"})
    void aStoreThatDoesNotOpenIsNeverReadAsEmpty(String damage) throws Exception {
        try (ThreeBrokers brokers = new ThreeBrokers(directory, SyncStrategy::new)) {
            new GroupOperator(brokers).send(TOPIC, "before", 10);
            brokers.awaitEqual();
            brokers.stop(N3);
            Path state = brokers.directory(N3).resolve("state/data.mdb");
            Files.delete(state);
            if (!damage.equals("deleted")) {
                Files.write(state, new byte[damage.equals("emptied") ? 0 : 64 << 10]);
            }
            RetainedStores.beside(brokers.directory(N3))
                    .retain(
                            ThreeBrokers.GROUP,
                            brokers.directory(N3),
                            RetainedStore.Cause.DAMAGED,
                            damage);

            try (NodeQuarantine quarantine = quarantine(brokers, N3)) {
                WaystationException failure =
                        assertThrows(
                                WaystationException.class,
                                () -> quarantine.read("g1.damaged-1", 0, _ -> true));
                assertTrue(
                        String.valueOf(failure.getMessage()).contains("unreadable: "),
                        failure::toString);
                KeptTail entry = quarantine.list().getLast();
                assertEquals(KeptTail.UNKNOWN, entry.messages());
                assertTrue(entry.detail().startsWith(damage + "; unreadable: "), entry.detail());
            }
        }
    }

    private static void awaitRebuild(ThreeBrokers brokers, NodeId node) {
        Broker before = brokers.start(node);
        brokers.await("the rebuild", () -> brokers.broker(node) != before);
    }

    /**
     * Sends messages until retention has deleted all segments that currently exist on the master.
     */
    private static void sendUntilSegmentsExpire(ThreeBrokers brokers) throws Exception {
        NodeId master = brokers.awaitSettled();
        try (BackgroundProducer producer =
                new BackgroundProducer(brokers.nameServer.endpoint(), TOPIC, 32 << 10, 5)) {
            ReplicatedBrokersTest.awaitMoreSends(brokers, producer);
            brokers.await("a segment", () -> !brokers.segments(master).isEmpty());
            Path newest = brokers.segments(master).getLast();
            brokers.await("retention", () -> Files.notExists(newest));
        }
    }

    private static NodeQuarantine quarantine(ThreeBrokers brokers, NodeId node) {
        return new NodeQuarantine(
                brokers.directory(node).resolve("..").normalize(),
                new LmdbGroupStoreProvider(Map.of()),
                new ThreadEnvironment((_, failure) -> failure.printStackTrace()));
    }

    private static List<String> read(
            ThreeBrokers brokers, NodeQuarantine quarantine, String id, long from) {
        assertTrue(quarantine.group(id).isPresent(), id);
        brokers.await(
                "the count", () -> quarantine.list().getLast().messages() != KeptTail.UNKNOWN);
        List<String> bodies = new ArrayList<>();
        quarantine.read(
                id,
                from,
                kept -> {
                    ByteBuffer body = new StoredMessage().wrap(kept.message(), 0).body();
                    return bodies.add(StandardCharsets.UTF_8.decode(body).toString());
                });
        return bodies;
    }
}
