package io.waystation.store.lmdb;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.internal.store.BackupOrigin;
import io.waystation.internal.store.GroupStore;
import io.waystation.internal.store.GroupStoreProvider;
import io.waystation.internal.store.SnapshotAssembly;
import io.waystation.internal.store.SnapshotAssembly.Numbering;
import io.waystation.internal.store.SnapshotAssembly.Reusable;
import io.waystation.internal.store.SnapshotLog;
import io.waystation.spi.GroupName;
import io.waystation.spi.NodeId;
import io.waystation.spi.WaystationException;
import io.waystation.spi.log.BatchRecord;
import io.waystation.spi.log.FrameKind;
import io.waystation.spi.log.LogFrame;
import io.waystation.spi.log.MessageEntry;
import io.waystation.store.lmdb.backup.Backup;
import io.waystation.store.lmdb.backup.RestorePoint;
import io.waystation.store.lmdb.env.Directories;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;

/** Tests assemblies and backups of stores whose live entries lie before their first frame. */
final class ReclaimedCopiesTest {
    private static final long UNREAD = MessageEntry.queue(1, 0);
    private static final long CONSUMED = MessageEntry.queue(2, 0);
    private static final long KEY = 7;
    private static final String PADDING = "x".repeat(4_000);
    private static final BackupOrigin ORIGIN =
            new BackupOrigin(new NodeId("n1"), new GroupName("reclaim"), "sync", 2_000_000, true);

    private final Path directory;
    private final Replica source;
    private final Replica own;

    ReclaimedCopiesTest(@TempDir Path directory) {
        this.directory = directory;
        source = new Replica("source", 7);
        own = new Replica("own", 5);
    }

    /** A store with its own segment boundaries. The same calls write the same records. */
    private final class Replica {
        final LmdbGroupStore store;
        final StoreFeeder feed;
        final List<Long> timers = new ArrayList<>();
        final int recordsPerSegment;

        Replica(String name, int recordsPerSegment) {
            store = Reclaiming.open(directory.resolve(name), 10);
            feed = new StoreFeeder(store);
            this.recordsPerSegment = recordsPerSegment;
        }

        /** Writes records whose bulk goes to the given queue. */
        Replica write(int records, long queue) {
            for (int i = 0; i < records; i++) {
                int number = timers.size();
                feed.at(1_000_000 + number).skipOffsets(UNREAD, number % 3 == 1 ? 100 : 0);
                feed.message(UNREAD, "an unread message with the number " + number, KEY);
                feed.message(queue, PADDING);
                timers.add(feed.timer("timer " + number));
                feed.changes().put(Reclaiming.pin(timers.getLast()), new byte[1]);
                feed.commit();
                if (timers.size() % recordsPerSegment == 0) {
                    Directories.delete(link());
                }
            }
            return this;
        }

        Replica consume() {
            store.reclaim(position(), Map.of(CONSUMED, Long.MAX_VALUE));
            return write(2, CONSUMED);
        }

        void rewrite() {
            Directories.delete(link());
            store.startReclaiming(Reclaiming.PINS, List.of());
            Reclaiming.await(
                    store,
                    () ->
                            store.reclaimStatus().copiedBytes() > 0
                                    && store.reclaimStatus().pendingBytes() == 0);
        }

        /** Seals the last segment, and links all. */
        Path link() {
            store.linkLog(directory.resolve("linked"));
            return directory.resolve("linked");
        }

        long position() {
            return store.status().appliedPosition();
        }
    }

    @AfterEach
    void close() {
        source.store.close();
        own.store.close();
    }

    @ParameterizedTest
    @CsvSource({"true,true,SOURCE", "true,false,LOCAL", "false,true,SOURCE"})
    void aDamagedSegmentIsReplacedHoweverTheReplicasHaveReclaimed(
            boolean ownRewrites, boolean sourceRewrites, Numbering numbering) throws IOException {
        List.of(source, own).forEach(each -> each.write(14, UNREAD).write(14, CONSUMED).consume());
        if (ownRewrites) {
            own.rewrite();
        }
        if (sourceRewrites) {
            source.rewrite();
        }
        Path linked = own.link();
        damage(linked, "number 17");

        SnapshotAssembly result = assemble(linked, own.position(), numbering, log -> log);

        assertTrue(
                result.transferredBytes() > 0 && result.transferredBytes() < 6L * PADDING.length(),
                result.transferredBytes() + " bytes were fetched");
        assertCopy(directory.resolve("copy"));
    }

    @Test
    void aReplicaBehindTheReclaimPositionReusesWhatItsLineageProves() throws IOException {
        own.write(10, UNREAD);
        source.write(10, UNREAD).write(14, CONSUMED).consume().rewrite();

        assertTrue(
                assemble(own.link(), own.position(), Numbering.SOURCE, log -> log).reusedBytes()
                        > 9L * PADDING.length());
        assertCopy(directory.resolve("copy"));
    }

    @Test
    void aSegmentThatWasRewrittenAfterTheForkIsNotReused() throws IOException {
        List.of(source, own).forEach(each -> each.write(5, UNREAD).write(12, CONSUMED).consume());
        long fork = own.position();
        own.feed.changes().delete(Reclaiming.pin(own.timers.get(7)));
        own.write(1, UNREAD).rewrite();
        source.write(1, CONSUMED).rewrite();

        assemble(own.link(), fork, Numbering.LOCAL, log -> log);
        assertCopy(directory.resolve("copy"));
    }

    @Test
    void framesOfAnotherNumberingDoNotContinueTheLocalOnes() throws IOException {
        own.feed.commitOther(FrameKind.NO_OP, "");
        own.write(10, UNREAD);
        source.write(10, UNREAD).consume();

        assemble(own.link(), own.position(), Numbering.LOCAL, log -> log);
        assertCopy(directory.resolve("copy"));
    }

    @Test
    void aSourceThatHidesItsReclaimedRangesIsRefused() {
        List.of(source, own).forEach(each -> each.write(16, CONSUMED).consume());
        UnaryOperator<SnapshotLog> hiding =
                log ->
                        (SnapshotLog)
                                Proxy.newProxyInstance(
                                        SnapshotLog.class.getClassLoader(),
                                        new Class<?>[] {SnapshotLog.class},
                                        (proxy, method, arguments) ->
                                                method.getName().equals("reclaimed")
                                                        ? List.of()
                                                        : method.invoke(log, arguments));

        assertFails(
                "lacks the messages",
                () -> assemble(own.link(), own.position(), Numbering.LOCAL, hiding));
    }

    @Test
    void anIncrementalBackupHasTheRewrittenSegmentsButNoPointInTimeAmongThem() {
        source.write(7, UNREAD).write(7, CONSUMED);
        Path full = directory.resolve("full");
        source.store.backup(full, ORIGIN, (_, _) -> {});
        source.write(9, CONSUMED).consume().rewrite();
        source.store.backup(directory.resolve("next"), full, ORIGIN, (_, _) -> {});
        Backup base = Backup.in(full).getFirst();
        Backup next = Backup.in(directory.resolve("next")).getFirst();

        assertEquals(2 * 14, base.verify());
        assertEquals(25 + 7 + 2, next.verify());
        next.restoreTo(directory.resolve("copy"));
        assertCopy(directory.resolve("copy"));
        Instant time = Instant.ofEpochMilli(1_000_022);
        assertFails("deleted the start", () -> RestorePoint.at(time, next, null));
        assertFails("does not continue", () -> RestorePoint.at(time, next, base));
    }

    private static void assertFails(String text, Executable action) {
        String message = assertThrows(WaystationException.class, action).toString();
        assertTrue(message.contains(text), message);
    }

    private static void damage(Path log, String text) throws IOException {
        for (Path segment : Directories.list(log.resolve("segments"))) {
            Path file = segment.resolve("data.mdb");
            String content = Files.readString(file, StandardCharsets.ISO_8859_1);
            // Break the link, because the store still maps the file.
            Files.delete(file);
            Files.writeString(
                    file,
                    content.replace(text, "?".repeat(text.length())),
                    StandardCharsets.ISO_8859_1);
        }
    }

    private SnapshotAssembly assemble(
            Path linked, long common, Numbering numbering, UnaryOperator<SnapshotLog> transport)
            throws IOException {
        Path snapshot = directory.resolve("snapshot");
        Path copy = directory.resolve("copy");
        source.store.snapshot(snapshot);
        Files.createDirectories(copy.resolve("state"));
        for (String file : List.of("state/data.mdb", "snapshot")) {
            Files.copy(snapshot.resolve(file), copy.resolve(file));
        }
        GroupStoreProvider stores = new LmdbGroupStoreProvider(Map.of());
        try (SnapshotLog log = stores.readSnapshot(snapshot);
                SnapshotAssembly assembly =
                        stores.assemble(
                                        copy,
                                        new Reusable(linked, common, copy),
                                        common,
                                        transport.apply(log),
                                        numbering)
                                .orElseThrow()) {
            Reclaiming.await(source.store, assembly::step);
            return assembly;
        }
    }

    private void assertCopy(Path copy) {
        try (GroupStore store = Reclaiming.open(copy, 10)) {
            Reclaiming.scrub(store);
            assertEquals(content(source.store), content(store));
            long position = store.log().bounds().startPosition();
            for (LogFrame frame : store.log().behind(store.log().bounds().firstIndex() - 1)) {
                if (frame.kind() == FrameKind.RECORD) {
                    assertEquals(position, BatchRecord.of(frame.payload()).position());
                    position += frame.payload().remaining();
                }
            }
            assertEquals(source.position(), position);
        }
    }

    private List<?> content(GroupStore store) {
        List<String> content = new ArrayList<>(StoreReads.queue(store, UNREAD, 0));
        content.addAll(StoreReads.queue(store, CONSUMED, 0));
        content.replaceAll(message -> message.replace(PADDING, "padding"));
        for (int i = 0; i < source.timers.size(); i++) {
            long offset = store.queue(UNREAD).offsetAt(1_000_000 + i);
            content.add(
                    StoreReads.timer(store, source.timers.get(i))
                            + " "
                            + offset
                            + " "
                            + store.queue(UNREAD).holeFrom(offset));
        }
        return List.of(
                content, StoreReads.readableByKey(store, KEY, 0), store.reclaimStatus().position());
    }
}
