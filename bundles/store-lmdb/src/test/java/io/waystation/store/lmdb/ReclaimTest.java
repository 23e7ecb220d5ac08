package io.waystation.store.lmdb;

import static io.waystation.store.lmdb.Reclaiming.SEGMENT_BYTES;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.internal.store.GroupStore;
import io.waystation.internal.store.PinLists;
import io.waystation.internal.store.QueueIndex;
import io.waystation.internal.store.StoreDamagedException;
import io.waystation.internal.store.StoreScrub;
import io.waystation.spi.log.BatchRecord;
import io.waystation.spi.log.MessageEntry;
import io.waystation.store.lmdb.env.Directories;
import io.waystation.store.lmdb.env.StoreHealth;
import io.waystation.store.lmdb.segment.SegmentRow;
import io.waystation.store.lmdb.segment.Segments;
import io.waystation.store.lmdb.state.StateEnvironment;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/**
 * Tests which segments are rewritten, what that frees, and what happens to readers and to damage.
 */
@SuppressWarnings("NullAway.Init") // JUnit sets the directory, and open() sets the other fields
final class ReclaimTest {
    private static final long UNREAD = MessageEntry.queue(1, 0);
    private static final long CONSUMED = MessageEntry.queue(2, 0);
    private static final long KEY = 7;
    private static final int BODY_BYTES = 1024;
    private static final int NEVER_MS = 600_000;

    @TempDir Path directory;
    private LmdbGroupStore store;
    private StoreFeeder feed;
    private final List<String> unread = new ArrayList<>();
    private final List<Long> positions = new ArrayList<>();

    @BeforeEach
    void open() {
        open(10);
    }

    private void open(int flushIntervalMs) {
        store = Reclaiming.open(directory.resolve("group"), flushIntervalMs);
        feed = new StoreFeeder(store);
    }

    @AfterEach
    void close() {
        store.close();
    }

    @Test
    void remnantsAreMergedAndTheirFilesDeleted() {
        write(12, 300);
        consume();
        store.startReclaiming(Reclaiming.PINS, List.of());
        await(() -> segments().all().length <= 5 && segments().bytesOnDisk() < 4 * SEGMENT_BYTES);
        close();
        assertEquals(segments().all().length, Directories.list(segments().directory()).size());
        open();
        assertEquals(unread, StoreReads.queue(store, UNREAD, 0));
        Reclaiming.scrub(store);
    }

    @Test
    void logStartsAfterTheLastSparseSegmentAndNotAfterTheReclaimPosition() {
        write(2, 1);
        write(4, 50);
        long position = store.status().appliedPosition();
        write(3, 50);
        store.reclaim(position, Map.of(CONSUMED, Long.MAX_VALUE));
        commitAndSeal();
        SegmentRow kept = Objects.requireNonNull(segments().at(position)).row();
        store.startReclaiming(Reclaiming.PINS, List.of());
        await(() ->
                store.log().bounds().firstIndex() >= kept.firstIndex()
                        && store.reclaimStatus().pendingBytes() == 0);
        assertEquals(kept.basePosition(), store.log().bounds().startPosition());
        assertFalse(segments().all()[0].isSparse(), "a live segment was copied");
        assertNotNull(store.log().read(kept.firstIndex()));
        assertNull(store.log().read(kept.firstIndex() - 1));
        assertNull(store.log().read(1));
        assertEquals(-1, store.log().indexOf(positions.getFirst()));
        assertEquals(Optional.empty(), store.damage());
    }

    @Test
    void aQueueReadSurvivesTheRewriteOfItsSegments() {
        write(8, 50);
        consume();
        List<String> found = new ArrayList<>();
        store.queue(UNREAD)
                .read(
                        0,
                        new QueueIndex.Limits(1000, 1 << 20, 1000),
                        StoreReads.ALL_TAGS,
                        (offset, message) -> {
                            rewriteAndMerge();
                            return found.add(offset + "=" + StoreFeeder.text(message));
                        });
        assertEquals(unread, found);
    }

    @Test
    void aKeySearchAndAScrubSurviveTheMergeOfTheirSegments() {
        write(8, 50);
        consume();
        StoreScrub scrub = store.scrub();
        List<Long> found = new ArrayList<>();
        store.finder()
                .byKey(
                        KEY,
                        0,
                        Long.MAX_VALUE,
                        position -> {
                            rewriteAndMerge();
                            return found.add(position);
                        });
        assertEquals(positions.reversed(), found);
        await(() -> scrub.step() == StoreScrub.DONE);
    }

    @Test
    void anEarlierSnapshotKeepsWhatIsReclaimed() {
        write(8, 50);
        List<String> consumed = StoreReads.queue(store, CONSUMED, 0);
        commitAndSeal();
        store.snapshot(directory.resolve("snapshot"));
        consume();
        store.startReclaiming(Reclaiming.PINS, List.of());
        // A disk that is short of space postpones the rewrite of linked files.
        await(() ->
                store.reclaimStatus().freedBytes() > 0 || store.reclaimStatus().problem() != null);
        try (GroupStore snapshot = Reclaiming.open(directory.resolve("snapshot"), 10)) {
            assertEquals(consumed, StoreReads.queue(snapshot, CONSUMED, 0));
        }
    }

    @Test
    void aPinnedEntryStaysUntilItsReleaseIsDurable() {
        long timer = pinTimer();
        write(2, Integer.MAX_VALUE);
        consume();
        close();
        open(NEVER_MS);
        feed.changes().delete(Reclaiming.pin(timer));
        feed.commit();
        rewriteFirst();
        assertNotNull(StoreReads.timer(store, timer));
        close();
        open();
        store.startReclaiming(Reclaiming.PINS, List.of());
        await(() -> StoreReads.timer(store, timer) == null);
    }

    @Test
    void aListPinsOnlyTheEntriesThatItStillNames() {
        List<Long> timers =
                Stream.generate(() -> feed.timer("t".repeat(BODY_BYTES))).limit(6).toList();
        // The first list has lost its last entry, after which it is keyed.
        feed.changes().put(ListedPins.key(timers.get(2)), ListedPins.value(timers.get(1)));
        feed.changes()
                .put(ListedPins.key(timers.get(5)), ListedPins.value(timers.get(3), timers.get(5)));
        write(2, Integer.MAX_VALUE);
        consume();
        store.startReclaiming(Reclaiming.PINS, List.of(new ListedPins()));
        await(() -> segments().all()[0].isSparse());
        // Until a restart, the recent entries are also in memory.
        close();
        open();
        assertEquals(
                List.of(timers.get(1), timers.get(3), timers.get(5)),
                timers.stream().filter(timer -> StoreReads.timer(store, timer) != null).toList());
    }

    @Test
    void aDamagedSegmentIsReportedAndKeptWhileOthersAreRewritten() throws IOException {
        write(4, 50);
        consume();
        close();
        Path file = segments().all()[0].file();
        flipLastBit(file, "unread 1 ".getBytes(StandardCharsets.UTF_8));
        open();
        store.startReclaiming(Reclaiming.PINS, List.of());
        await(() -> store.reclaimStatus().problem() != null && segments().all()[1].isSparse());
        assertTrue(store.damage().isPresent());
        assertEquals(file, segments().all()[0].file());
        assertThrows(StoreDamagedException.class, () -> StoreReads.at(store, positions.get(1)));
        assertEquals(unread.subList(2, unread.size()), StoreReads.queue(store, UNREAD, 2));
    }

    @Test
    void aDamagedPinDoesNotReleaseItsEntry() throws IOException {
        long timer = pinTimer();
        write(2, 50);
        consume();
        close();
        flipLastBit(directory.resolve("group/state/data.mdb"), Reclaiming.pin(timer));
        open();
        store.startReclaiming(Reclaiming.PINS, List.of());
        await(() -> store.damage().isPresent() || segments().all()[0].isSparse());
        assertNotNull(StoreReads.timer(store, timer));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void damageInASparseSegmentIsNotMistakenForADeletion(boolean isInPosition) throws IOException {
        write(2, 50);
        consume();
        rewriteFirst();
        close();
        long position = positions.get(1);
        flipLastBit(
                segments().all()[0].file(),
                isInPosition
                        ? ByteBuffer.allocate(Long.BYTES)
                                .putLong(position - BatchRecord.HEADER_LENGTH)
                                .array()
                        : "unread 1 ".getBytes(StandardCharsets.UTF_8));
        Files.delete(segments().all()[0].file().resolveSibling("checksums"));
        open();
        assertThrows(StoreDamagedException.class, () -> Reclaiming.scrub(store));
        assertThrows(StoreDamagedException.class, () -> StoreReads.at(store, position));
    }

    @Test
    void aRewriteDoesNotCoverUpAMissingSegment() {
        write(4, 50);
        consume();
        close();
        List<SegmentRow> rows = new ArrayList<>(segments().rows());
        rows.remove(1);
        StateEnvironment state =
                StateEnvironment.open(
                        directory.resolve("group/state"), 1 << 20, StoreHealth.ofCopy());
        state.replaceSegments(rows, state.meta());
        state.close();
        open();
        store.startReclaiming(Reclaiming.PINS, List.of());
        await(() -> store.damage().isPresent());
        assertFalse(segments().all()[0].isSparse());
    }

    @Test
    void aLostStateDeletesNoSparseSegment() {
        write(2, 50);
        consume();
        rewriteFirst();
        close();
        Directories.delete(directory.resolve("group/state"));
        assertThrows(StoreDamagedException.class, this::open);
        assertTrue(Files.exists(segments().all()[0].file()));
    }

    /**
     * A snapshot copies the state first, so it can have several segments that its state does not
     * list.
     */
    @Test
    void adoptedSegmentsSurviveTheSecondStart() throws IOException {
        Path older = directory.resolve("older");
        Path newer = directory.resolve("newer");
        write(1, 50);
        store.snapshot(older);
        write(4, 50);
        store.snapshot(newer);
        Directories.delete(newer.resolve("state"));
        Files.move(older.resolve("state"), newer.resolve("state"));
        for (int start = 0; start < 2; start++) {
            try (GroupStore copy = Reclaiming.open(newer, 10)) {
                StoreFeeder.applyRemaining(copy);
                assertEquals(unread, StoreReads.queue(copy, UNREAD, 0));
            }
        }
    }

    @Test
    void aResetForgetsFirstOffsetsAndSparseSegments() {
        write(4, 50);
        consume();
        rewriteFirst();
        store.log().reset(1, 0);
        assertEquals(List.of(), Directories.list(segments().directory()));
        assertEquals(0, store.reclaimStatus().position());
        feed = new StoreFeeder(store);
        write(2, 50);
        assertEquals(0, store.queue(CONSUMED).minOffset());
        consume();
        await(() -> segments().all()[0].isSparse());
    }

    private void write(int segments, int unreadEvery) {
        for (int i = 1; i <= segments * SEGMENT_BYTES / BODY_BYTES; i++) {
            if (i % unreadEvery == 0) {
                String body = "unread " + unread.size() + " " + "u".repeat(BODY_BYTES);
                positions.add(feed.message(UNREAD, body, KEY));
                unread.add(unread.size() + "=" + body);
            } else {
                feed.message(CONSUMED, "c".repeat(BODY_BYTES));
            }
            if (i % 16 == 0) {
                feed.commit();
            }
        }
    }

    private long pinTimer() {
        long timer = feed.timer("t".repeat(BODY_BYTES));
        feed.changes().put(Reclaiming.pin(timer), new byte[0]);
        return timer;
    }

    private void consume() {
        store.reclaim(Long.MAX_VALUE, Map.of(CONSUMED, Long.MAX_VALUE));
        commitAndSeal();
    }

    private void commitAndSeal() {
        feed.commit();
        await(() ->
                store.status().storedPosition() == store.status().appliedPosition()
                        && segments().unsealed().isEmpty());
    }

    private void rewriteFirst() {
        store.startReclaiming(Reclaiming.PINS, List.of());
        await(() -> segments().all()[0].isSparse());
    }

    private void rewriteAndMerge() {
        store.startReclaiming(Reclaiming.PINS, List.of());
        await(() -> segments().all()[0].row().revision() > 1);
    }

    private Segments segments() {
        return store.sources().segments();
    }

    private void await(BooleanSupplier condition) {
        Reclaiming.await(store, condition);
    }

    /** Damages every occurrence of a pattern, because LMDB keeps old copies of pages. */
    private static void flipLastBit(Path file, byte[] pattern) throws IOException {
        byte[] bytes = Files.readAllBytes(file);
        int flipped = 0;
        for (int end = pattern.length; end <= bytes.length; end++) {
            if (Arrays.equals(bytes, end - pattern.length, end, pattern, 0, pattern.length)) {
                bytes[end - 1] ^= 1;
                flipped++;
            }
        }
        assertTrue(flipped > 0);
        Files.write(file, bytes);
    }

    /** Lists whose values consist of int64 positions. */
    private static final class ListedPins implements PinLists {
        static byte[] key(long last) {
            return ByteBuffer.allocate(2 + Long.BYTES)
                    .put(new ListedPins().prefix())
                    .putLong(last)
                    .array();
        }

        static byte[] value(long... positions) {
            ByteBuffer value = ByteBuffer.allocate(positions.length * Long.BYTES);
            value.asLongBuffer().put(positions);
            return value.array();
        }

        @Override
        public byte[] prefix() {
            return new byte[] {'~', 2};
        }

        @Override
        public long[] positions(byte[] value) {
            long[] positions = new long[value.length / Long.BYTES];
            ByteBuffer.wrap(value).asLongBuffer().get(positions);
            return positions;
        }
    }
}
