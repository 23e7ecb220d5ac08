package io.waystation.internal.site;

import io.waystation.spi.log.BatchRecord;
import io.waystation.spi.log.EntryKind;

/**
 * The log position at the end of a committed record, with the record's checksum and running totals.
 * Both sites compute the same values for the same record, so the difference between two instances
 * is the exact replication lag.
 *
 * @param position where the record ends
 * @param crc checksum of the record
 * @param messages the number of message entries since the log was linked to another site; a
 *     scheduled or transactional message counts when it is stored and again when it is delivered
 * @param bytes the total size of the records since the log was linked, excluding gaps in the
 *     positions
 */
public record LogPoint(long position, int crc, long messages, long bytes) {
    /** The end of an empty log. */
    public static final LogPoint START = new LogPoint(0, 0, 0, 0);

    /**
     * Returns the position and totals after the given record, which must be the next one in the
     * log.
     */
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
