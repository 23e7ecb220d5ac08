package io.waystation.simulation.jms;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.broker.group.format.Pins;
import io.waystation.broker.group.state.LogReplay;
import io.waystation.broker.replica.NodeQuarantine;
import io.waystation.broker.replica.QuarantineDirectory;
import io.waystation.broker.replica.TailRecords;
import io.waystation.internal.env.ThreadEnvironment;
import io.waystation.internal.store.GroupStore;
import io.waystation.internal.store.GroupStoreProvider;
import io.waystation.spi.GroupName;
import io.waystation.spi.Term;
import io.waystation.spi.log.BatchRecord;
import io.waystation.spi.log.FrameKind;
import io.waystation.spi.log.LogFrame;
import io.waystation.spi.log.MessageLog;
import io.waystation.store.lmdb.LmdbGroupStoreProvider;
import io.waystation.store.lmdb.env.Directories;
import io.waystation.wire.jms.JmsField;
import io.waystation.wire.jms.JmsFields;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** Puts a node's committed log into the quarantine, and reads its JMS messages from there. */
final class Quarantined {
    private Quarantined() {}

    static String body(JmsFields envelope) {
        return new String(envelope.get(JmsField.BODY), StandardCharsets.UTF_8);
    }

    /** Reads a quarantined tail that has the whole log. */
    static List<JmsFields> tail(JmsNode node, Path directory) throws IOException {
        MessageLog log = node.store.log();
        QuarantineDirectory quarantine = new QuarantineDirectory(directory, Long.MAX_VALUE);
        quarantine.keepWithContext(Term.of(1, 0, 0), log.behind(0), log, false);
        List<JmsFields> envelopes = new ArrayList<>();
        TailRecords.readJms(quarantine.list().getFirst(), envelopes::add);
        return envelopes;
    }

    /** Reads a quarantined store that has the committed log, with its first records reclaimed. */
    static List<JmsFields> store(JmsNode node, int reclaimed, Path groups) {
        GroupStoreProvider stores =
                new LmdbGroupStoreProvider(
                        Map.of(
                                "store.lmdb.intervalMs",
                                10L,
                                "store.journal.firstFileBytes",
                                1L << 20,
                                "store.journal.fileBytes",
                                1L << 20));
        try (GroupStore store = stores.open(new GroupName("g"), groups.resolve("g.rebuilt-1"))) {
            replayAndReclaim(node, store, reclaimed, groups.resolve("linked"));
        }

        List<JmsFields> envelopes = new ArrayList<>();
        try (NodeQuarantine quarantine =
                new NodeQuarantine(
                        groups,
                        stores,
                        new ThreadEnvironment((_, failure) -> failure.printStackTrace()))) {
            quarantine.readJms(
                    "g.rebuilt-1", envelope -> envelopes.add(JmsFields.decode(envelope)));
        }
        return envelopes;
    }

    /** Copies the committed log to a store, and waits until it has rewritten the first records. */
    private static void replayAndReclaim(
            JmsNode node, GroupStore store, int records, Path scratch) {
        LogReplay replay = new LogReplay(store);
        for (BatchRecord record : node.committed.records()) {
            if (store.appliedIndex() == records) {
                // Linking the log ends its segment.
                store.linkLog(scratch);
                Directories.delete(scratch);
                store.reclaim(record.position(), Map.of());
            }
            replay.add(
                    new LogFrame(
                            store.appliedIndex() + 1,
                            Term.of(0, 0, 1),
                            FrameKind.RECORD,
                            record.bytes()));
        }
        store.startReclaiming(Pins.prefixes(), Pins.lists());
        long untilNs = System.nanoTime() + TimeUnit.MINUTES.toNanos(1);
        while (store.log().bounds().firstIndex() <= records) {
            assertTrue(System.nanoTime() - untilNs < 0, store.reclaimStatus()::toString);
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(5));
        }
    }
}
