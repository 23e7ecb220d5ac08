package io.waystation.simulation;

import io.waystation.spi.log.BatchRecord;
import io.waystation.spi.log.EntryKind;
import io.waystation.spi.log.MessageEntry;

import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import java.util.function.LongUnaryOperator;
import java.util.zip.CRC32C;

/** Edits a copy of a batch record and recomputes its checksums. */
final class RecordEdit {
    private static final int POSITION_AT = 8;
    private static final int TIME_AT = 16;
    private static final int CRC_AT = 44;
    private static final int ENTRY_CRC_AT = 8;
    private static final int STORED_OFFSET_AT = 20;
    private static final int STORED_POSITION_AT = 28;
    private static final int STORED_TIME_AT = 56;

    private final ByteBuffer bytes;

    RecordEdit(BatchRecord record) {
        bytes = ByteBuffer.allocate(record.length());
        bytes.put(record.bytes()).flip();
    }

    RecordEdit moveTo(long position) {
        bytes.putLong(POSITION_AT, position);
        forEachMessage((entryAt, messageAt) ->
                bytes.putLong(messageAt + STORED_POSITION_AT, position + entryAt));
        return this;
    }

    RecordEdit storeTime(long timeMs) {
        bytes.putLong(TIME_AT, timeMs);
        forEachMessage((entryAt, messageAt) -> bytes.putLong(messageAt + STORED_TIME_AT, timeMs));
        return this;
    }

    /**
     * Reassigns the queue offsets of the record's messages, so that they are consecutive within
     * each queue.
     *
     * @param first maps a queue to the offset of its first message in this record
     */
    RecordEdit offsets(LongUnaryOperator first) {
        Map<Long, Long> next = new HashMap<>();
        forEachMessage((entryAt, messageAt) -> {
            int bodyAt = entryAt + BatchRecord.ENTRY_HEADER_LENGTH;
            long queue = bytes.getLong(bodyAt);
            long offset = next.computeIfAbsent(queue, first::applyAsLong);
            next.put(queue, offset + 1);
            bytes.putLong(bodyAt + Long.BYTES, offset);
            bytes.putLong(messageAt + STORED_OFFSET_AT, offset);
        });
        return this;
    }

    BatchRecord finish() {
        BatchRecord.Entries entries = BatchRecord.of(bytes).entries();
        int at = BatchRecord.HEADER_LENGTH;
        while (entries.next()) {
            putCrc(at, at + ENTRY_CRC_AT, at + entries.length());
            at += entries.length();
        }
        putCrc(0, CRC_AT, bytes.limit());
        return BatchRecord.of(bytes);
    }

    private void putCrc(int from, int crcAt, int to) {
        CRC32C crc = new CRC32C();
        crc.update(bytes.slice(from, crcAt - from));
        crc.update(bytes.slice(crcAt + Integer.BYTES, to - crcAt - Integer.BYTES));
        bytes.putInt(crcAt, (int) crc.getValue());
    }

    private void forEachMessage(MessageAt change) {
        BatchRecord.Entries entries = BatchRecord.of(bytes).entries();
        int at = BatchRecord.HEADER_LENGTH;
        while (entries.next()) {
            if (entries.kind() == EntryKind.MESSAGE) {
                int prefix = MessageEntry.prefixLength(MessageEntry.keyCount(entries));
                change.change(at, at + BatchRecord.ENTRY_HEADER_LENGTH + prefix);
            }
            at += entries.length();
        }
    }

    @FunctionalInterface
    private interface MessageAt {
        void change(int entryAt, int messageAt);
    }
}
