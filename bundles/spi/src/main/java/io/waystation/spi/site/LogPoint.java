package io.waystation.spi.site;

import io.waystation.spi.log.BatchRecord;
import io.waystation.spi.log.EntryKind;

/**
 * The end of a committed record. Both sites compute the same point for the same record, so the
 * difference between two points is the exact lag.
 *
 * @param position where the record ends
 * @param crc checksum of the record
 * @param messages message entries since the log was linked; a scheduled or transactional message
 *     counts when it is stored and again when it is delivered
 * @param bytes of records since the log was linked, excluding gaps in the positions
 */
public record LogPoint(long position, int crc, long messages, long bytes) {
    /** The end of an empty log. */
    public static final LogPoint START = new LogPoint(0, 0, 0, 0);

    /** Returns the end of the record that follows this point. */
    public LogPoint after(BatchRecord record) {
        long count = messages;
        BatchRecord.Entries entries = record.entries();
        while (entries.next()) {
            int kind = entries.kind();
            if (kind == EntryKind.MESSAGE
                    || kind == EntryKind.TIMER
                    || kind == EntryKind.HALF
                    || kind == EntryKind.JMS_PAYLOAD) {
                count++;
            }
        }
        return new LogPoint(record.endPosition(), record.crc(), count, bytes + record.length());
    }
}
