package io.waystation.broker.group.site;

import io.waystation.spi.Check;
import io.waystation.spi.log.BatchBuilder;
import io.waystation.spi.log.BatchRecord;
import io.waystation.spi.log.EntryKind;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;

/**
 * The body of a {@code SITE_SYNC} entry, which controls synchronous mirroring. It is always the
 * only entry of its record. The layout is part of the disk format:
 *
 * <pre>
 * int8   type: 1 required, 2 waived, 3 confirmed
 * int64  confirmed position; 0 for the other types
 * </pre>
 *
 * @param position the end of the records that no longer wait for the mirror site
 */
public record SyncEntry(Type type, long position) {
    /** The length of the body in bytes. */
    public static final int LENGTH = 1 + Long.BYTES;

    static final SyncEntry REQUIRED = new SyncEntry(Type.REQUIRED, 0);
    static final SyncEntry WAIVED = new SyncEntry(Type.WAIVED, 0);

    private static final int VERSION = 1;
    private static final int RECORD_BYTES = 128;

    /** What the entry records. */
    public enum Type {
        /** Later records wait for the mirror site. */
        REQUIRED(1),
        /** No record waits for the mirror site any longer. */
        WAIVED(2),
        /** The mirror site has committed the log up to a position. */
        CONFIRMED(3);

        private final int code;

        Type(int code) {
            this.code = code;
        }
    }

    static SyncEntry confirmed(long position) {
        return new SyncEntry(Type.CONFIRMED, position);
    }

    /** Returns the entry in a record, or null if the record has none. */
    static @Nullable SyncEntry in(BatchRecord record) {
        if (!record.contains(EntryKind.SITE_SYNC)) {
            return null;
        }
        BatchRecord.Entries entries = record.entries();
        Check.that(
                record.entryCount() == 1 && entries.next() && entries.version() == VERSION,
                "the %s has a synchronous mirroring entry of an unknown format",
                record);
        ByteBuffer body = entries.body();
        int code = body.get();
        for (Type type : Type.values()) {
            if (type.code == code) {
                return new SyncEntry(type, body.getLong());
            }
        }
        throw new IllegalStateException("synchronous mirroring entry of unknown type " + code);
    }

    /** Adds this entry to an empty batch, which must get no other entry. */
    public void writeTo(BatchBuilder batch) {
        batch.beginEntry(EntryKind.SITE_SYNC, VERSION, LENGTH)
                .put((byte) type.code)
                .putLong(position);
        batch.endEntry();
    }

    BatchRecord toRecord(long logEnd, long timeMs, long epochId) {
        BatchBuilder builder = new BatchBuilder(RECORD_BYTES);
        builder.begin(logEnd, timeMs, epochId);
        writeTo(builder);
        return builder.finish();
    }
}
