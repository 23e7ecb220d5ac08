package io.waystation.simulation.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.internal.store.BackupOrigin;
import io.waystation.internal.store.GroupStore;
import io.waystation.replication.masterslave.AsyncStrategy;
import io.waystation.replication.masterslave.SyncStrategy;
import io.waystation.spi.NodeId;
import io.waystation.spi.WaystationException;
import io.waystation.store.lmdb.LmdbGroupStoreProvider;
import io.waystation.store.lmdb.backup.Backup;
import io.waystation.store.lmdb.backup.RestorePoint;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Tests restoring backups of a replicated group into a new cluster. */
@Execution(ExecutionMode.CONCURRENT)
class RestoredGroupTest {
    private static final String TOPIC = "T";
    private static final NodeId N3 = ThreeBrokers.NODES.getLast();
    private static final long GAP = 1L << 44;

    private final Map<Long, String> expected = new TreeMap<>();

    @TempDir Path directory;

    @Test
    void aSlavesBackupFromAfterAStrategyChangeRestoresWithEqualDigests() throws Exception {
        restores("raft", "sync");
    }

    @ParameterizedTest
    @CsvSource({"raft,raft", "async,async", "sync,raft"})
    @Tag("full")
    @Tag("backup")
    void restores(String from, String to) throws Exception {
        Backup backup;
        String digest;
        try (ThreeBrokers old = GroupOperator.startBrokers(directory.resolve("old"))) {
            send(old);
            new GroupOperator(old).changeStrategy(from);
            send(old);
            old.awaitEqual();
            backup = backUp(old, "backup");
            digest = digest(old);
        }
        try (ThreeBrokers restored = restore(RestorePoint.endOf(backup), to, 0)) {
            restored.awaitSettled();
            restored.awaitEqual();
            assertEquals(digest, digest(restored));

            // Wipe a replica so that it must replay the old cluster's log, including the strategy
            // change.
            restored.kill(N3);
            restored.wipe(N3);
            restored.start(N3);
            send(restored);
            assertHoldsExactlyTheExpected(restored);
        }
    }

    @ParameterizedTest
    @CsvSource({"sync", "raft"})
    @Tag("full")
    @Tag("backup")
    void aBackupOfTheOnlySurvivorRestoresEveryAcknowledgedMessage(String strategy)
            throws Exception {
        try (ThreeBrokers old = GroupOperator.startBrokers(directory.resolve("old"))) {
            if (strategy.equals("raft")) {
                new GroupOperator(old).changeStrategy(strategy);
            }
            send(old);
            old.awaitEqual();
            for (NodeId node : ThreeBrokers.NODES) {
                old.kill(node);
            }
            old.startPartitioned(N3);
            old.broker(N3)
                    .maintenance()
                    .backup(directory.resolve("backup"), null, (bytes, total) -> {});
        }
        Backup backup = Backup.in(directory.resolve("backup")).getFirst();
        assertFalse(backup.origin().isConfirmed());
        try (ThreeBrokers restored = restore(RestorePoint.endOf(backup), strategy, GAP)) {
            send(restored);
            assertHoldsExactlyTheExpected(restored);
        }
    }

    @Test
    void aRestoreReplaysTheLogTailOfAnUnconfirmedBackup() throws Exception {
        try (ThreeBrokers old = GroupOperator.startBrokers(directory.resolve("old"))) {
            send(old);
            old.awaitEqual();
        }
        // Build a slave store that contains every log frame but has none of them marked as
        // committed.
        LmdbGroupStoreProvider stores =
                new LmdbGroupStoreProvider(Map.of("store.state.bytesMax", 64L << 20));
        Path source =
                directory.resolve("old").resolve(N3.value()).resolve(ThreeBrokers.GROUP.value());
        try (GroupStore master = stores.open(ThreeBrokers.GROUP, source);
                GroupStore slave = stores.open(ThreeBrokers.GROUP, directory.resolve("slave"))) {
            master.log().behind(0).forEach(frame -> slave.log().append(List.of(frame)));
            slave.backup(
                    directory.resolve("backup"),
                    new BackupOrigin(N3, ThreeBrokers.GROUP, "sync", 0, false),
                    (bytes, total) -> {});
        }
        Backup backup = Backup.in(directory.resolve("backup")).getFirst();
        try (ThreeBrokers restored = restore(RestorePoint.endOf(backup), "sync", GAP)) {
            send(restored);
            assertHoldsExactlyTheExpected(restored);
        }
    }

    @Test
    void restoresToAPointInTimeWithoutReusingOffsets() throws Exception {
        Backup base;
        Backup later;
        Instant time;
        try (ThreeBrokers old = GroupOperator.startBrokers(directory.resolve("old"))) {
            send(old);
            base = backUp(old, "base");
            send(old);
            time = Instant.now();
            old.await("the clock", () -> System.currentTimeMillis() > time.toEpochMilli());
            new GroupOperator(old).send(TOPIC, "unwanted", 5);
            later = backUp(old, "later");
        }
        assertEquals(15, later.verify(), "a slave's backup has all acknowledged messages");
        assertThrows(WaystationException.class, () -> RestorePoint.at(time, base, null));
        assertThrows(WaystationException.class, () -> RestorePoint.at(time, later, later));
        assertThrows(WaystationException.class, () -> RestorePoint.at(Instant.EPOCH, later, null));

        RestorePoint.at(time, later, null).restoreTo(store(N3), GAP);
        try (ThreeBrokers restored = restore(RestorePoint.at(time, later, base), "sync", GAP)) {
            assertTrue(Collections.min(send(restored).keySet()) > GAP);
            assertHoldsExactlyTheExpected(restored);
        }
    }

    private Map<Long, String> send(ThreeBrokers brokers) {
        Map<Long, String> sent =
                new GroupOperator(brokers).send(TOPIC, "after " + expected.size(), 5);
        expected.putAll(sent);
        return sent;
    }

    private Backup backUp(ThreeBrokers brokers, String name) {
        NodeId slave = brokers.awaitSettled().equals(N3) ? ThreeBrokers.NODES.getFirst() : N3;
        brokers.broker(slave)
                .maintenance()
                .backup(directory.resolve(name), null, (bytes, total) -> {});
        return Backup.in(directory.resolve(name)).getFirst();
    }

    private Path store(NodeId node) {
        return directory.resolve("new").resolve(node.value()).resolve(ThreeBrokers.GROUP.value());
    }

    private ThreeBrokers restore(RestorePoint point, String strategy, long gap) {
        ThreeBrokers.NODES.stream()
                .map(this::store)
                .filter(Files::notExists)
                .forEach(store -> point.restoreTo(store, gap));
        return new ThreeBrokers(
                directory.resolve("new"),
                transport ->
                        switch (strategy) {
                            case "raft" -> ReplicatedBrokersTest.raft(transport);
                            case "async" -> new AsyncStrategy();
                            default -> new SyncStrategy();
                        });
    }

    private static String digest(ThreeBrokers brokers) throws Exception {
        try (RawClient client = new RawClient(brokers.broker(N3).endpoint())) {
            return client.stateDigest();
        }
    }

    private void assertHoldsExactlyTheExpected(ThreeBrokers brokers) throws Exception {
        brokers.awaitEqual();
        for (NodeId node : ThreeBrokers.NODES) {
            try (RawClient client = new RawClient(brokers.broker(node).endpoint())) {
                assertEquals(expected, client.read(TOPIC, 0), node.value());
            }
        }
    }
}
