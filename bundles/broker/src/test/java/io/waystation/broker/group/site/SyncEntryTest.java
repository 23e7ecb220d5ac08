package io.waystation.broker.group.site;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.waystation.spi.log.BatchRecord;

import org.junit.jupiter.api.Test;

import java.nio.ByteBuffer;
import java.util.HexFormat;

class SyncEntryTest {
    /** The kind, version and bytes belong to feature level 3, and must never change. */
    @Test
    void keepsItsFormat() {
        assertStoredAs("010000000000000000", SyncEntry.REQUIRED);
        assertStoredAs("020000000000000000", SyncEntry.WAIVED);
        assertStoredAs("030000100000000064", SyncEntry.confirmed((1L << 44) + 100));
    }

    private static void assertStoredAs(String body, SyncEntry entry) {
        BatchRecord record = entry.toRecord(0, 1, 0);
        BatchRecord.Entries entries = record.entries();
        entries.next();
        assertEquals(33, entries.kind());
        assertEquals(1, entries.version());
        assertEquals(ByteBuffer.wrap(HexFormat.of().parseHex(body)), entries.body());
        assertEquals(entry, SyncEntry.in(record));
    }
}
