package io.waystation.spi.log;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.spi.WaystationException;

import org.junit.jupiter.api.Test;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

final class BatchRecordTest {
    private final BatchBuilder builder = new BatchBuilder(128);

    @Test
    void readsBackWhatWasBuilt() {
        BatchRecord record = twoEntries();

        assertEquals(1000, record.position());
        assertEquals(77, record.storeTimeMs());
        assertEquals(2, record.entryCount());
        assertTrue(record.contains(EntryKind.MESSAGE));
        assertTrue(record.contains(EntryKind.TRIM));
        assertFalse(record.contains(EntryKind.TOPIC));
        assertTrue(record.isIntact());

        BatchRecord.Entries entries = record.entries();
        assertTrue(entries.next());
        assertEquals(EntryKind.MESSAGE, entries.kind());
        assertEquals(1000 + BatchRecord.HEADER_LENGTH, entries.position());
        assertEquals(MessageEntry.queue(3, 4), MessageEntry.queue(entries));
        assertEquals(55, MessageEntry.offset(entries));
        assertEquals(-9, MessageEntry.tagsHash(entries));
        assertEquals(2, MessageEntry.keyCount(entries));
        assertEquals(12, MessageEntry.keyHash(entries, 1));
        assertEquals("a stored message", text(MessageEntry.message(entries.entry())));
        assertTrue(entries.next());
        assertEquals(EntryKind.TRIM, entries.kind());
        assertEquals(9, entries.body().getLong());
        assertFalse(entries.next());
    }

    @Test
    void anAbandonedEntryLeavesNoTrace() {
        builder.begin(0, 1);
        builder.beginEntry(EntryKind.TRIM, 1, 8).putLong(1);
        builder.abandonEntry();
        builder.beginEntry(EntryKind.TRIM, 1, 8).putLong(2);
        builder.endEntry();

        BatchRecord record = builder.finish();

        assertEquals(1, record.entryCount());
        BatchRecord.Entries entries = record.entries();
        assertTrue(entries.next());
        assertEquals(2, entries.body().getLong());
        assertFalse(entries.next());
    }

    @Test
    void detectsEveryFlippedBit() {
        BatchRecord record = twoEntries();
        ByteBuffer copy = ByteBuffer.allocate(record.length()).put(record.bytes()).flip();
        for (int bit = 0; bit < record.length() * Byte.SIZE; bit++) {
            flip(copy, bit);
            assertFalse(isIntact(copy), "bit " + bit);
            flip(copy, bit);
        }
        assertTrue(isIntact(copy));
    }

    @Test
    void distinguishesIntactFromCorruptEntry() {
        BatchRecord.Entries entries = twoEntries().entries();
        assertTrue(entries.next());
        ByteBuffer copy = ByteBuffer.allocate(entries.length()).put(entries.entry()).flip();
        assertEquals(EntryKind.MESSAGE, BatchRecord.kindOfIntactEntry(copy));
        for (int bit = 0; bit < copy.limit() * Byte.SIZE; bit++) {
            flip(copy, bit);
            assertEquals(-1, BatchRecord.kindOfIntactEntry(copy), "bit " + bit);
            flip(copy, bit);
        }
    }

    @Test
    void rejectsEntryExtendingBeyondRecord() {
        builder.begin(0, 1);
        builder.beginEntry(EntryKind.TRIM, 1, 8).putLong(1);
        builder.endEntry();
        ByteBuffer bytes = builder.finish().bytes();
        bytes.putInt(BatchRecord.HEADER_LENGTH, 1 << 20);

        BatchRecord.Entries entries = BatchRecord.of(bytes).entries();

        assertThrows(WaystationException.class, entries::next);
    }

    @Test
    void growsForALargeEntry() {
        builder.begin(0, 1);
        builder.beginEntry(EntryKind.MESSAGE, 1, 5 << 20).put(new byte[5 << 20]);
        builder.endEntry();

        BatchRecord record = builder.finish();

        assertTrue(record.isIntact());
        assertEquals(
                BatchRecord.HEADER_LENGTH + BatchRecord.ENTRY_HEADER_LENGTH + (5 << 20),
                record.length());
    }

    private BatchRecord twoEntries() {
        builder.begin(1000, 77);
        ByteBuffer body = builder.beginEntry(EntryKind.MESSAGE, MessageEntry.VERSION, 200);
        MessageEntry.putPrefix(body, MessageEntry.queue(3, 4), 55, -9, new long[] {11, 12}, 2);
        body.put("a stored message".getBytes(StandardCharsets.UTF_8));
        builder.endEntry();
        builder.beginEntry(EntryKind.TRIM, 1, 8).putLong(9);
        builder.endEntry();
        return builder.finish();
    }

    private static boolean isIntact(ByteBuffer bytes) {
        try {
            return BatchRecord.of(bytes).isIntact();
        } catch (WaystationException notARecord) {
            return false;
        }
    }

    private static void flip(ByteBuffer bytes, int bit) {
        int at = bit / Byte.SIZE;
        bytes.put(at, (byte) (bytes.get(at) ^ (1 << (bit % Byte.SIZE))));
    }

    private static String text(ByteBuffer bytes) {
        return StandardCharsets.UTF_8.decode(bytes).toString();
    }
}
