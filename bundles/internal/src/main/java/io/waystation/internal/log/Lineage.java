package io.waystation.internal.log;

import io.waystation.spi.Check;
import io.waystation.spi.WaystationException;
import io.waystation.spi.WaystationException.Category;
import io.waystation.spi.log.BatchRecord;

import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * The history of a log: which writer wrote which range of positions. It is derived only from the
 * records, so it is the same on every replica and at both disaster-recovery sites. Immutable.
 *
 * <p>An epoch is a sequence of records from one writer. A master generates a random {@linkplain
 * BatchRecord#epochId epoch id} whenever it starts writing, and puts it into each record. Two logs
 * that contain the same epoch are therefore identical up to the lower of the two positions at which
 * that epoch ends. Records without an epoch id belong to no epoch.
 *
 * @param logId the id of the epoch that contains position 0; 0 if the log is empty or began without
 *     an epoch
 * @param epochs the newest {@link #EPOCHS_MAX} epochs, oldest first
 * @param endPosition where the last record ends
 * @param endChecksum checksum of the last record; 0 if it is unknown or there is none
 */
public record Lineage(long logId, List<Epoch> epochs, long endPosition, int endChecksum) {
    /** The maximum number of epochs in a lineage; older ones are dropped. */
    public static final int EPOCHS_MAX = 128;

    /** The lineage (history of epochs) of an empty log. */
    public static final Lineage EMPTY = new Lineage(0, List.of(), 0, 0);

    private static final byte VERSION = 1;
    private static final int EPOCH_BYTES = 2 * Long.BYTES + Integer.BYTES;
    private static final int HEADER_BYTES = 1 + 2 * Long.BYTES + Integer.BYTES + Short.BYTES;

    /**
     * A run of consecutive log records from one writer.
     *
     * @param startPosition the log position at which the record before this epoch ends
     * @param previousChecksum the checksum of the record before this epoch; 0 if it is unknown or
     *     there is none
     */
    public record Epoch(long id, long startPosition, int previousChecksum) {}

    /** How one log relates to another. */
    public enum Relation {
        /** Both logs have the same records. */
        EQUAL,
        /** The other log has all records of this one, and more. */
        PREFIX,
        /** This log has all records of the other one, and more. */
        EXTENSION,
        /** The logs share a prefix, after which each has records that the other lacks. */
        FORKED,
        /** The logs were started independently and have no record in common. */
        UNRELATED,
        /**
         * The known epochs are not enough to determine the relation. The caller must compare the
         * records or keep both logs.
         */
        UNKNOWN
    }

    /**
     * The result of comparing two logs.
     *
     * @param commonPosition the position up to which the logs are proven identical; 0 if nothing is
     *     proven
     */
    public record Comparison(Relation relation, long commonPosition) {
        /** Returns whether the other log is proven to have every record of this one. */
        public boolean isContained() {
            return relation == Relation.EQUAL || relation == Relation.PREFIX;
        }
    }

    public Lineage {
        Check.input(epochs.size() <= EPOCHS_MAX, "A lineage has at most %s epochs", EPOCHS_MAX);
        epochs = List.copyOf(epochs);
    }

    /** Returns the lineage that this log has after the given record is appended. */
    public Lineage after(BatchRecord record) {
        long id = record.epochId();
        if (epochs.isEmpty() ? id == 0 : id == epochs.getLast().id) {
            return new Lineage(logId, epochs, record.endPosition(), record.crc());
        }
        if (id == 0) {
            // A record that marks an offset gap has no epoch id. Treat it as a separate epoch, with
            // an id derived from its checksum and position.
            id = ((long) record.crc() << Integer.SIZE) ^ record.position();
        }
        List<Epoch> next =
                new ArrayList<>(epochs.subList(epochs.size() / EPOCHS_MAX, epochs.size()));
        next.add(new Epoch(id, endPosition, endChecksum));
        return new Lineage(endPosition == 0 ? id : logId, next, record.endPosition(), record.crc());
    }

    /**
     * Compares this log with another by their lineages. The comparison also covers records that
     * retention has since deleted.
     */
    public Comparison compare(Lineage other) {
        long common = Math.max(endOfCommonEpoch(other), lastCommonBoundary(other));
        if (common == 0 && endPosition > 0 && other.endPosition > 0) {
            return new Comparison(logId != other.logId ? Relation.UNRELATED : Relation.UNKNOWN, 0);
        }
        if (common == endPosition) {
            return new Comparison(
                    common == other.endPosition ? Relation.EQUAL : Relation.PREFIX, common);
        }
        return new Comparison(
                common == other.endPosition ? Relation.EXTENSION : Relation.FORKED, common);
    }

    /**
     * Finds the newest epoch that both logs contain, and returns the lower of its two end
     * positions. Returns 0 if the logs have no epoch in common.
     */
    private long endOfCommonEpoch(Lineage other) {
        for (int own = epochs.size() - 1; own >= 0; own--) {
            int theirs = other.epochs.lastIndexOf(epochs.get(own));
            if (theirs >= 0) {
                Epoch ownEnd = boundary(own + 1);
                Epoch theirEnd = other.boundary(theirs + 1);
                // Detect an epoch that ends at the same position in both logs but with different
                // checksums. This happens if a running master was cloned, for example by a VM
                // snapshot. The logs are then proven identical only up to the start of the epoch.
                boolean isContradicted =
                        ownEnd.startPosition == theirEnd.startPosition
                                && ownEnd.previousChecksum != 0
                                && theirEnd.previousChecksum != 0
                                && ownEnd.previousChecksum != theirEnd.previousChecksum;
                return isContradicted
                        ? epochs.get(own).startPosition
                        : Math.min(ownEnd.startPosition, theirEnd.startPosition);
            }
        }
        return 0;
    }

    /**
     * Returns the highest boundary that both lineages share, or 0 if there is none. A boundary is
     * the start of an epoch or the end of the log. It is shared if both its position and the
     * checksum of the preceding record match.
     */
    private long lastCommonBoundary(Lineage other) {
        for (int own = epochs.size(); own >= 0; own--) {
            Epoch point = boundary(own);
            for (int theirs = other.epochs.size(); theirs >= 0; theirs--) {
                Epoch candidate = other.boundary(theirs);
                if (point.previousChecksum != 0
                        && point.startPosition == candidate.startPosition
                        && point.previousChecksum == candidate.previousChecksum) {
                    return point.startPosition;
                }
            }
        }
        return 0;
    }

    /**
     * Returns the epoch at an index. Beyond the last epoch, returns a pseudo-epoch that starts at
     * the log end.
     */
    private Epoch boundary(int index) {
        return index < epochs.size() ? epochs.get(index) : new Epoch(0, endPosition, endChecksum);
    }

    /**
     * Encodes this lineage for storage or transmission, in at most 2,583 bytes. All numbers are
     * big-endian:
     *
     * <pre>
     * int8   format version (1)
     * int64  log id
     * int64  end position
     * int32  checksum of the last record
     * int16  number of epochs
     * for each epoch:
     *   int64  epoch id
     *   int64  start position
     *   int32  checksum of the preceding record
     * </pre>
     */
    public byte[] encode() {
        ByteBuffer out = ByteBuffer.allocate(HEADER_BYTES + epochs.size() * EPOCH_BYTES);
        out.put(VERSION).putLong(logId).putLong(endPosition).putInt(endChecksum);
        out.putShort((short) epochs.size());
        for (Epoch epoch : epochs) {
            out.putLong(epoch.id).putLong(epoch.startPosition).putInt(epoch.previousChecksum);
        }
        return out.array();
    }

    /**
     * Decodes a lineage that {@link #encode} wrote, and advances the buffer.
     *
     * @throws WaystationException ({@code ERROR}) if the data is malformed or has a newer format
     *     version
     */
    public static Lineage decode(ByteBuffer in) {
        try {
            int version = in.get();
            Check.input(version == VERSION, "Unknown lineage version %s", version);
            long logId = in.getLong();
            long endPosition = in.getLong();
            int endChecksum = in.getInt();
            List<Epoch> epochs = new ArrayList<>();
            for (int left = Short.toUnsignedInt(in.getShort()); left > 0; left--) {
                epochs.add(new Epoch(in.getLong(), in.getLong(), in.getInt()));
            }
            return new Lineage(logId, epochs, endPosition, endChecksum);
        } catch (BufferUnderflowException e) {
            throw new WaystationException(Category.ERROR, "A lineage is truncated", e);
        }
    }
}
