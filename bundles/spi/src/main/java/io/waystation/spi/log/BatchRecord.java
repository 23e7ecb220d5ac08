package io.waystation.spi.log;

import io.waystation.spi.WaystationException;
import io.waystation.spi.WaystationException.Category;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.Objects;
import java.util.zip.CRC32C;

/**
 * A batch of log entries, which is the unit of writing, replication and recovery. A record is
 * byte-identical on every replica. It consists of a header followed by the entries, and all numbers
 * are big-endian:
 *
 * <pre>
 * offset type   field
 *  0     int32  record length, including the header
 *  4     int8   format version (1)
 *  5     int8   flags (0)
 *  6     int16  header length (48)
 *  8     int64  log position of the record's first byte
 * 16     int64  store time of all entries, in epoch ms; never lower than the previous record's
 * 24     int32  entry count
 * 28     int32  high 32 bits of the epoch id
 * 32     int64  bitmap of entry kinds; bit k is set if the record has an entry of kind k
 * 40     int32  low 32 bits of the epoch id
 * 44     int32  CRC-32C of the whole record, excluding this field
 * 48            entries
 * </pre>
 *
 * <p>Each entry has this layout:
 *
 * <pre>
 * offset type   field
 *  0     int32  entry length, including the 12-byte entry header
 *  4     int8   entry kind (see {@link EntryKind})
 *  5     int8   format version of the body
 *  6     int16  reserved (0)
 *  8     int32  CRC-32C of the whole entry, excluding this field
 * 12            body
 * </pre>
 *
 * <p>An instance is a view of a buffer and never changes the buffer's position. It is thread-safe
 * as long as the buffer's content is not modified.
 */
public final class BatchRecord {
    public static final int HEADER_LENGTH = 48;
    public static final int ENTRY_HEADER_LENGTH = 12;

    /** The maximum length of a record, in bytes. */
    public static final int LENGTH_MAX = 32 << 20;

    static final byte VERSION = 1;
    static final int POSITION_AT = 8;
    static final int TIME_AT = 16;
    static final int COUNT_AT = 24;
    static final int EPOCH_HIGH_AT = 28;
    static final int KINDS_AT = 32;
    static final int EPOCH_LOW_AT = 40;
    static final int CRC_AT = 44;
    static final int ENTRY_CRC_AT = 8;

    private final ByteBuffer bytes;

    private BatchRecord(ByteBuffer bytes) {
        this.bytes = bytes;
    }

    /**
     * Returns a view of the record between the buffer's position and limit. Validates the header
     * but not the checksum.
     *
     * @throws WaystationException ({@code ERROR}) if the bytes are not a record of a known version
     */
    public static BatchRecord of(ByteBuffer buffer) {
        ByteBuffer bytes = buffer.slice();
        if (bytes.remaining() < HEADER_LENGTH
                || bytes.getInt(0) != bytes.remaining()
                || bytes.get(4) != VERSION
                || bytes.getShort(6) != HEADER_LENGTH
                || bytes.getLong(POSITION_AT) < 0) {
            throw new WaystationException(
                    Category.ERROR, "Not a batch record of version " + VERSION);
        }
        return new BatchRecord(bytes);
    }

    public int length() {
        return bytes.limit();
    }

    public long position() {
        return bytes.getLong(POSITION_AT);
    }

    /** Returns the log position at which the next record starts. */
    public long endPosition() {
        return position() + length();
    }

    /** Returns whether this record can be appended to a log that ends at the given position. */
    public boolean follows(long end) {
        return position() == startBehind(end, bytes);
    }

    /**
     * Returns the position at which a record must start if it is appended to a log that ends at
     * {@code end}. This is normally {@code end}. A record that marks a {@linkplain EntryKind#HOLE
     * gap} may start later, and its own position is then returned.
     *
     * @param record the record's bytes, starting at the buffer's position; they may be corrupt
     */
    public static long startBehind(long end, ByteBuffer record) {
        if (record.remaining() < HEADER_LENGTH) {
            return end;
        }
        long position = record.getLong(record.position() + POSITION_AT);
        long kinds = record.getLong(record.position() + KINDS_AT);
        return position > end && ((kinds >>> EntryKind.HOLE) & 1) != 0 ? position : end;
    }

    public long storeTimeMs() {
        return bytes.getLong(TIME_AT);
    }

    /**
     * Returns the id of the {@linkplain Lineage epoch} in which this record was written. It is 0
     * for an old record that has none, and for a record that marks an offset gap.
     */
    public long epochId() {
        return ((long) bytes.getInt(EPOCH_HIGH_AT) << Integer.SIZE)
                | Integer.toUnsignedLong(bytes.getInt(EPOCH_LOW_AT));
    }

    public int entryCount() {
        return bytes.getInt(COUNT_AT);
    }

    public boolean contains(int kind) {
        return ((bytes.getLong(KINDS_AT) >>> kind) & 1) != 0;
    }

    /** Returns a view of the complete record, from index 0 to the limit. */
    public ByteBuffer bytes() {
        return bytes.duplicate();
    }

    /** Returns the checksum stored in the header. */
    public int crc() {
        return bytes.getInt(CRC_AT);
    }

    /** Verifies the checksum over the whole record. */
    public boolean isIntact() {
        return crc() == crcOf(bytes, bytes.limit());
    }

    /** Returns a cursor positioned before the first entry. */
    public Entries entries() {
        return new Entries(bytes);
    }

    static int crcOf(ByteBuffer record, int length) {
        return crcAround(record, 0, CRC_AT, length);
    }

    /**
     * Returns the CRC-32C of {@code [from, to)}, excluding the 4-byte checksum field at {@code
     * crcAt}.
     */
    static int crcAround(ByteBuffer buffer, int from, int crcAt, int to) {
        CRC32C crc = new CRC32C();
        crc.update(buffer.slice(from, crcAt - from));
        crc.update(buffer.slice(crcAt + Integer.BYTES, to - crcAt - Integer.BYTES));
        return (int) crc.getValue();
    }

    /** Iterates over a record's entries without allocation. Not thread-safe. */
    public static final class Entries {
        private final ByteBuffer bytes;
        private int at;
        private int next = HEADER_LENGTH;

        private Entries(ByteBuffer bytes) {
            this.bytes = bytes;
        }

        /**
         * Makes {@link #next} continue with the entry at a log position.
         *
         * @param position the {@link #position} of an entry of this record
         */
        public void resumeAt(long position) {
            next =
                    Objects.checkIndex(
                            Math.toIntExact(position - bytes.getLong(POSITION_AT)), bytes.limit());
        }

        /**
         * Moves to the next entry.
         *
         * @return false after the last one
         * @throws WaystationException ({@code FATAL}) if an entry extends beyond the record
         */
        public boolean next() {
            if (next == bytes.limit()) {
                return false;
            }
            at = next;
            if (bytes.limit() - at < ENTRY_HEADER_LENGTH
                    || length() < ENTRY_HEADER_LENGTH
                    || length() > bytes.limit() - at) {
                throw new WaystationException(
                        Category.FATAL,
                        "Entry at "
                                + at
                                + " of the record at "
                                + bytes.getLong(POSITION_AT)
                                + " does not lie inside it");
            }
            next = at + length();
            return true;
        }

        public int kind() {
            return bytes.get(at + 4);
        }

        public int version() {
            return bytes.get(at + 5);
        }

        /** Returns the entry's length, including its header. */
        public int length() {
            return bytes.getInt(at);
        }

        /** Returns the entry's position in the group's log. */
        public long position() {
            return bytes.getLong(POSITION_AT) + at;
        }

        /** Returns a slice with the entry, including its header. */
        public ByteBuffer entry() {
            return bytes.slice(at, length());
        }

        public ByteBuffer body() {
            return bytes.slice(at + ENTRY_HEADER_LENGTH, length() - ENTRY_HEADER_LENGTH);
        }

        /** Returns the record's buffer, in which this entry starts at {@link #offset}. */
        ByteBuffer recordBytes() {
            return bytes;
        }

        int offset() {
            return at;
        }
    }

    /**
     * Checks that the buffer contains exactly one intact entry.
     *
     * @return the entry's kind, or -1 if the length or checksum is wrong
     */
    public static int kindOfIntactEntry(ByteBuffer entry) {
        int at = entry.position();
        int length = entry.remaining();
        if (length < ENTRY_HEADER_LENGTH || entry.getInt(at) != length) {
            return -1;
        }
        boolean intact =
                entry.getInt(at + ENTRY_CRC_AT)
                        == crcAround(entry, at, at + ENTRY_CRC_AT, at + length);
        return intact ? entry.get(at + 4) : -1;
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof BatchRecord record && bytes.equals(record.bytes);
    }

    @Override
    public int hashCode() {
        return bytes.hashCode();
    }

    @Override
    public String toString() {
        return "record " + position() + "+" + length() + " with " + entryCount() + " entries";
    }
}
