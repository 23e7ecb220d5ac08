package io.waystation.store.lmdb;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.internal.store.GroupStore;
import io.waystation.spi.GroupName;
import io.waystation.spi.WaystationException;
import io.waystation.spi.WaystationException.Category;
import io.waystation.spi.log.EntryKind;
import io.waystation.spi.log.LogFrame;
import io.waystation.spi.log.MessageEntry;
import io.waystation.store.lmdb.index.KeyList;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;

/**
 * Tests that a flipped bit or a truncated file causes a clear error for the affected data, and that
 * corrupt data is never served.
 */
@SuppressWarnings("NullAway.Init") // JUnit sets the directory
final class DamageTest {
    private static final long QUEUE = MessageEntry.queue(1, 0);
    private static final long OTHER = MessageEntry.queue(1, 1);
    private static final int TAGS = 0x5EED_BEEF;
    private static final int MESSAGES = 40;
    private static final int DAMAGED = 17;

    @TempDir Path directory;
    private final List<Long> positions = new ArrayList<>();

    @BeforeEach
    void write() {
        try (GroupStore store = open()) {
            StoreFeeder feed = new StoreFeeder(store);
            for (int i = 0; i < MESSAGES; i++) {
                positions.add(feed.message(QUEUE, TAGS, StoreFeeder.bytes(body(i)), keyOf(i)));
                feed.message(OTHER, "other " + i);
                feed.put("state" + i, "value of " + i).commit();
            }
        }
    }

    private static String body(int i) {
        return "message number " + i + " of a queue";
    }

    private static long keyOf(int i) {
        return 0x1234_5678_0000_0000L + i;
    }

    /**
     * Opens the store with a long flush interval. All data is then flushed to LMDB on close, so the
     * file content does not depend on timing.
     */
    private GroupStore open() {
        return LmdbGroupStore.open(
                new GroupName("damage"),
                directory.resolve("group"),
                StoreSettings.of(Map.of("store.lmdb.intervalMs", "600000")));
    }

    @Test
    void refusesToServeADamagedMessage() throws IOException {
        flip(body(DAMAGED).getBytes(StandardCharsets.UTF_8), 9);
        try (GroupStore store = open()) {
            assertReadFails(() -> StoreReads.queue(store, QUEUE, DAMAGED));
            assertReadFails(() -> StoreReads.at(store, positions.get(DAMAGED)));
            assertReadFails(() -> store.log().read(DAMAGED + 1));
            assertEquals(
                    MESSAGES - DAMAGED - 1, StoreReads.queue(store, QUEUE, DAMAGED + 1).size());
            assertEquals(MESSAGES, StoreReads.queue(store, OTHER, 0).size());
        }
    }

    @Test
    void everyKindOfReadRecordsTheDamage() throws IOException {
        flip(body(DAMAGED).getBytes(StandardCharsets.UTF_8), 9);
        try (GroupStore store = open()) {
            assertTrue(store.damage().isEmpty());
            List<Executable> reads =
                    List.of(
                            () -> StoreReads.queue(store, QUEUE, DAMAGED),
                            () -> StoreReads.at(store, positions.get(DAMAGED)),
                            () ->
                                    store.finder()
                                            .entryAt(
                                                    positions.get(DAMAGED),
                                                    EntryKind.MESSAGE,
                                                    body -> {}),
                            () -> store.log().read(DAMAGED + 1));
            for (int i = 0; i < reads.size(); i++) {
                assertReadFails(reads.get(i));
                assertEquals(i + 1, store.damage().orElseThrow().failedReads());
            }
        }
    }

    @Test
    void errorNamesSegmentAndPosition() throws IOException {
        flip(body(DAMAGED).getBytes(StandardCharsets.UTF_8), 9);
        try (GroupStore store = open()) {
            WaystationException refused =
                    assertReadFails(() -> StoreReads.at(store, positions.get(DAMAGED)));

            assertTrue(String.valueOf(refused.getMessage()).contains("" + positions.get(DAMAGED)));
            assertTrue(String.valueOf(refused.getMessage()).contains("segments"));
        }
    }

    @Test
    void detectsDamagedRecordHeader() throws IOException {
        // Corrupt the position field in the record's header, and leave its entries intact.
        long record = positions.get(DAMAGED) - 48;
        flip(ByteBuffer.allocate(8).putLong(record).array(), 3);
        try (GroupStore store = open()) {
            assertReadFails(() -> store.log().read(DAMAGED + 1));
            assertReadFails(() -> StoreReads.at(store, positions.get(DAMAGED)));
        }
    }

    @Test
    void detectsDamagedQueueIndex() throws IOException {
        byte[] entry = ByteBuffer.allocate(12).putLong(positions.get(DAMAGED)).putInt(TAGS).array();
        for (int bit : new int[] {2, 61, 66, 95}) {
            flip(entry, bit);
            try (GroupStore store = open()) {
                assertReadFails(() -> StoreReads.queue(store, QUEUE, DAMAGED));
                assertEquals(body(DAMAGED), StoreReads.at(store, positions.get(DAMAGED)));
                assertEquals(MESSAGES, StoreReads.queue(store, OTHER, 0).size());
            }
            toggleBits();
        }
    }

    @Test
    void detectsDamagedKeyIndex() throws IOException {
        byte[] entry =
                ByteBuffer.allocate(12)
                        .putInt(KeyList.fold(keyOf(DAMAGED)))
                        .putLong(positions.get(DAMAGED))
                        .array();
        flip(entry, 5);
        try (GroupStore store = open()) {
            assertReadFails(() -> StoreReads.key(store, keyOf(DAMAGED), 0, Long.MAX_VALUE));
        }
    }

    @Test
    void detectsDamagedState() throws IOException {
        file = directory.resolve("group").resolve("state").resolve("data.mdb");
        flip("value of 17".getBytes(StandardCharsets.UTF_8), 12);
        try (GroupStore store = open()) {
            assertReadFails(() -> StoreReads.state(store, "state17"));
            assertEquals("value of 16", StoreReads.state(store, "state16"));
        }
    }

    @Test
    void keepsServingAfterDamage() throws IOException {
        flip(body(DAMAGED).getBytes(StandardCharsets.UTF_8), 9);
        try (GroupStore store = open()) {
            assertReadFails(() -> StoreReads.queue(store, QUEUE, DAMAGED));
            StoreFeeder feed = new StoreFeeder(store);
            feed.message(QUEUE, "later");
            LogFrame frame = feed.append();
            feed.apply(frame);
            assertEquals(List.of(MESSAGES + "=later"), StoreReads.queue(store, QUEUE, MESSAGES));
        }
    }

    @Test
    void refusesToOpenTruncatedFile() throws IOException {
        Path group = directory.resolve("group");
        for (Path environment :
                List.of(group.resolve("state"), group.resolve("segments/0000000000000000"))) {
            Path data = environment.resolve("data.mdb");
            byte[] all = Files.readAllBytes(data);
            for (int i = 1; i < 20; i++) {
                Files.write(data, Arrays.copyOf(all, all.length * i / 20));
                WaystationException refused =
                        assertThrows(WaystationException.class, () -> open().close());
                String message = String.valueOf(refused.getMessage());
                assertTrue(message.contains(environment.toString()), message);
            }
            Files.write(data, all);
        }
        try (GroupStore store = open()) {
            assertEquals(MESSAGES, StoreReads.queue(store, QUEUE, 0).size());
            assertEquals("value of 16", StoreReads.state(store, "state16"));
        }
    }

    @Test
    void keepsWorkingWithTruncatedSealedSegment() throws IOException {
        Path group = directory.resolve("sealed");
        StoreSettings small =
                StoreSettings.of(
                        Map.of("store.segment.bytes", "1048576", "store.lmdb.bytes", "65536"));
        GroupName name = new GroupName("damage");
        try (LmdbGroupStore store = LmdbGroupStore.open(name, group, small)) {
            StoreFeeder feed = new StoreFeeder(store);
            for (int i = 0; i < 20; i++) {
                feed.message(QUEUE, i + "x".repeat(100_000));
                feed.commit();
            }
            RetentionTest.await(() -> {
                var segments = store.sources().segments().all();
                return segments.length > 0 && segments[0].isSealed();
            });
        }
        Path data = group.resolve("segments/0000000000000000/data.mdb");
        Files.write(data, Arrays.copyOf(Files.readAllBytes(data), 300_000));
        try (LmdbGroupStore store = LmdbGroupStore.open(name, group, small)) {
            WaystationException refused = assertReadFails(() -> StoreReads.queue(store, QUEUE, 0));
            assertTrue(
                    String.valueOf(refused.getMessage()).contains(data + " is damaged: truncated"));
            StoreFeeder feed = new StoreFeeder(store);
            long later = feed.message(QUEUE, "later");
            feed.commit();
            assertEquals("later", StoreReads.at(store, later));
            assertEquals(21, store.queue(QUEUE).nextOffset());
        }
    }

    private static WaystationException assertReadFails(Executable read) {
        WaystationException refused = assertThrows(WaystationException.class, read);
        assertEquals(Category.ERROR, refused.category(), refused.getMessage());
        return refused;
    }

    private Path file = Path.of("");
    private final List<Long> flipped = new ArrayList<>();
    private int flippedMask;

    /** Flips a bit in every occurrence of a byte pattern in the file. */
    private void flip(byte[] pattern, int bit) throws IOException {
        if (file.toString().isEmpty()) {
            file =
                    directory
                            .resolve("group")
                            .resolve("segments")
                            .resolve("0000000000000000")
                            .resolve("data.mdb");
        }
        byte[] all = Files.readAllBytes(file);
        flipped.clear();
        flippedMask = 0x80 >>> (bit % 8);
        for (int at = 0; at + pattern.length <= all.length; at++) {
            if (matches(all, at, pattern)) {
                flipped.add((long) at + bit / 8);
            }
        }
        assertTrue(!flipped.isEmpty(), "nothing to damage");
        toggleBits();
    }

    private void toggleBits() throws IOException {
        try (RandomAccessFile bytes = new RandomAccessFile(file.toFile(), "rw")) {
            for (long at : flipped) {
                bytes.seek(at);
                int value = bytes.read();
                bytes.seek(at);
                bytes.write(value ^ flippedMask);
            }
        }
    }

    private static boolean matches(byte[] all, int at, byte[] pattern) {
        for (int i = 0; i < pattern.length; i++) {
            if (all[at + i] != pattern[i]) {
                return false;
            }
        }
        return true;
    }
}
