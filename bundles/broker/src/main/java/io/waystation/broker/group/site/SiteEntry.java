package io.waystation.broker.group.site;

import io.waystation.internal.site.SiteEpoch;
import io.waystation.spi.Check;
import io.waystation.spi.log.BatchBuilder;
import io.waystation.spi.log.BatchRecord;
import io.waystation.spi.log.EntryKind;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/**
 * The body of a {@code SITE} entry, which records a {@link SiteEpoch} in the log. The layout is
 * part of the disk format:
 *
 * <pre>
 * int8   format version (1)
 * int8   1 if the log is stale, otherwise 0
 * int64  divergence position
 * int64  log id
 * int32  epoch number; 0 if a restore has ended the link
 * int64  position of the record that starts the epoch
 * int64  end of the log before that record (fork position)
 * int64  position of the record that started the previous epoch
 * int8   length of the primary site's name in bytes
 * bytes  name of the primary site in UTF-8
 * </pre>
 *
 * @param isStale whether this log is obsolete and must be replaced. If so, {@code epoch} is the
 *     other site's epoch
 * @param divergence in a stale log, the position of the first record that only this site has; -1 if
 *     unknown
 */
public record SiteEntry(SiteEpoch epoch, boolean isStale, long divergence) {
    static final SiteEntry NONE = starting(SiteEpoch.NONE);

    private static final int VERSION = 1;
    private static final int FIXED_LENGTH = 3 + 5 * Long.BYTES + Integer.BYTES;
    private static final int RECORD_BYTES = 256;

    static SiteEntry starting(SiteEpoch epoch) {
        return new SiteEntry(epoch, false, -1);
    }

    /** Returns the {@code SITE} entry in a record, or null if the record has none. */
    public static @Nullable SiteEntry in(BatchRecord record) {
        if (!record.contains(EntryKind.SITE)) {
            return null;
        }
        BatchRecord.Entries entries = record.entries();
        while (entries.next()) {
            if (entries.kind() == EntryKind.SITE) {
                return decode(entries.body());
            }
        }
        return null;
    }

    static SiteEntry decode(ByteBuffer in) {
        int version = in.get();
        Check.that(version == VERSION, "site entry of version %s", version);
        boolean isStale = in.get() != 0;
        long divergence = in.getLong();
        long logId = in.getLong();
        int number = in.getInt();
        long position = in.getLong();
        long fork = in.getLong();
        long parent = in.getLong();
        byte[] name = new byte[in.get()];
        in.get(name);
        String primary = new String(name, StandardCharsets.UTF_8);
        return new SiteEntry(
                new SiteEpoch(logId, number, primary, position, fork, parent), isStale, divergence);
    }

    byte[] encode() {
        byte[] name = epoch.primary().getBytes(StandardCharsets.UTF_8);
        Check.input(
                name.length > 0 && name.length <= Byte.MAX_VALUE,
                "A site name must have 1 to 127 bytes");
        return ByteBuffer.allocate(FIXED_LENGTH + name.length)
                .put((byte) VERSION)
                .put((byte) (isStale ? 1 : 0))
                .putLong(divergence)
                .putLong(epoch.logId())
                .putInt(epoch.number())
                .putLong(epoch.position())
                .putLong(epoch.forkPosition())
                .putLong(epoch.parentPosition())
                .put((byte) name.length)
                .put(name)
                .array();
    }

    /**
     * Returns a record that appends this entry to a log. If the site epoch starts after the end of
     * the log, the record leaves a gap in the log positions.
     */
    BatchRecord toRecord(long logEnd, long timeMs, long epochId) {
        long position = isStale ? logEnd : epoch.position();
        BatchBuilder builder = new BatchBuilder(RECORD_BYTES);
        builder.begin(position, timeMs, epochId);
        if (position > logEnd) {
            var _ = builder.beginEntry(EntryKind.HOLE, VERSION, 0);
            builder.endEntry();
        }
        byte[] body = encode();
        builder.beginEntry(EntryKind.SITE, VERSION, body.length).put(body);
        builder.endEntry();
        return builder.finish();
    }
}
