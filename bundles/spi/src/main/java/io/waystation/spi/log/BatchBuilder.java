package io.waystation.spi.log;

import io.waystation.spi.Check;

import java.nio.ByteBuffer;

/**
 * Builds batch records in a reusable buffer that grows up to a limit. A finished record is valid
 * until the next {@link #begin}. Not thread-safe.
 */
public final class BatchBuilder {
    private static final int ENTRY_NONE = -1;

    private ByteBuffer buffer;
    private int entryAt = ENTRY_NONE;
    private int count;
    private long kinds;
    private long epochId;

    /**
     * Creates a builder.
     *
     * @param initialBytes the initial size of the off-heap buffer
     */
    public BatchBuilder(int initialBytes) {
        this.buffer = ByteBuffer.allocateDirect(initialBytes);
    }

    /**
     * Starts a new batch record and discards the previous one.
     *
     * @param position the log position of the new record
     * @param storeTimeMs the store time of all its entries
     */
    public void begin(long position, long storeTimeMs) {
        begin(position, storeTimeMs, 0);
    }

    /**
     * Starts a record with the given {@linkplain BatchRecord#epochId epoch id}, and discards the
     * previous record.
     */
    public void begin(long position, long storeTimeMs, long epochId) {
        this.epochId = epochId;
        Check.that(position >= 0, "negative position %s", position);
        buffer.clear().position(BatchRecord.HEADER_LENGTH);
        buffer.putLong(BatchRecord.POSITION_AT, position).putLong(BatchRecord.TIME_AT, storeTimeMs);
        entryAt = ENTRY_NONE;
        count = 0;
        kinds = 0;
    }

    /** Returns the log position at which the next entry will start. */
    public long nextPosition() {
        return buffer.getLong(BatchRecord.POSITION_AT) + buffer.position();
    }

    public long storeTimeMs() {
        return buffer.getLong(BatchRecord.TIME_AT);
    }

    public int entryCount() {
        return count;
    }

    /** Returns the current length of the record in bytes, including its header. */
    public int length() {
        return buffer.position();
    }

    /**
     * Starts an entry in the current record.
     *
     * @param kind the entry's {@link EntryKind}, from 1 to 62
     * @param bodyBytesMax the maximum size of the entry's body; the record must not exceed {@link
     *     BatchRecord#LENGTH_MAX}
     * @return the buffer to which the caller writes the body, starting at the buffer's current
     *     position; valid until {@link #endEntry}
     */
    public ByteBuffer beginEntry(int kind, int version, int bodyBytesMax) {
        Check.that(entryAt == ENTRY_NONE, "entry begun inside an entry");
        Check.that(kind > 0 && kind < Long.SIZE - 1, "entry kind %s out of range", kind);
        ensureRoom(BatchRecord.ENTRY_HEADER_LENGTH + bodyBytesMax);
        entryAt = buffer.position();
        buffer.putInt(0).put((byte) kind).put((byte) version).putShort((short) 0).putInt(0);
        kinds |= 1L << kind;
        return buffer;
    }

    /** Ends the entry, whose body consists of the bytes written since {@link #beginEntry}. */
    public void endEntry() {
        Check.that(entryAt != ENTRY_NONE, "no entry begun");
        int end = buffer.position();
        buffer.putInt(entryAt, end - entryAt);
        int crcAt = entryAt + BatchRecord.ENTRY_CRC_AT;
        buffer.putInt(crcAt, BatchRecord.crcAround(buffer, entryAt, crcAt, end));
        entryAt = ENTRY_NONE;
        count++;
    }

    /** Discards the current entry. */
    public void abandonEntry() {
        Check.that(entryAt != ENTRY_NONE, "no entry begun");
        buffer.position(entryAt);
        entryAt = ENTRY_NONE;
    }

    /** Completes the current batch record and returns it. */
    public BatchRecord finish() {
        Check.that(entryAt == ENTRY_NONE, "record ended inside an entry");
        int length = buffer.position();
        buffer.putInt(0, length)
                .put(4, BatchRecord.VERSION)
                .put(5, (byte) 0)
                .putShort(6, (short) BatchRecord.HEADER_LENGTH)
                .putInt(BatchRecord.COUNT_AT, count)
                .putInt(BatchRecord.EPOCH_HIGH_AT, (int) (epochId >>> Integer.SIZE))
                .putLong(BatchRecord.KINDS_AT, kinds)
                .putInt(BatchRecord.EPOCH_LOW_AT, (int) epochId)
                .putInt(BatchRecord.CRC_AT, BatchRecord.crcOf(buffer, length));
        return BatchRecord.of(buffer.slice(0, length));
    }

    private void ensureRoom(int bytes) {
        int needed = buffer.position() + bytes;
        Check.that(
                bytes >= 0 && needed <= BatchRecord.LENGTH_MAX && needed > 0,
                "record of %s bytes is too long",
                needed);
        if (needed > buffer.capacity()) {
            ByteBuffer larger =
                    ByteBuffer.allocateDirect(
                            Math.min(BatchRecord.LENGTH_MAX, Integer.highestOneBit(needed) * 2));
            larger.put(buffer.flip());
            buffer = larger;
        }
    }

    /**
     * Returns a record whose only entry is an {@linkplain EntryKind#HOLE offset gap}. Appending it
     * makes a log skip ahead to the given position.
     */
    public static BatchRecord gap(long position, long timeMs) {
        BatchBuilder record = new BatchBuilder(1 << 7);
        record.begin(position, timeMs);
        var _ = record.beginEntry(EntryKind.HOLE, 1, 0);
        record.endEntry();
        return record.finish();
    }
}
