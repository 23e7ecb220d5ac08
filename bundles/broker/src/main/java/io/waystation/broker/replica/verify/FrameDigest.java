package io.waystation.broker.replica.verify;

import io.waystation.spi.Term;
import io.waystation.spi.log.BatchRecord;
import io.waystation.spi.log.FrameKind;
import io.waystation.spi.log.LogFrame;
import io.waystation.spi.log.MessageLog;
import io.waystation.spi.store.StoreDamagedException;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;

/**
 * What must be equal in all copies of a committed frame.
 *
 * @param position of its record; -1 if it has none
 * @param checksum the CRC-32C that its record carries; 0 if it has none
 */
record FrameDigest(long index, Term term, long position, int checksum) {
    static final int WINDOW_FRAMES_MAX = 256;
    private static final int WINDOW_BYTES = 1 << 20;

    /** Returns null if the log does not hold the frame intact. */
    static @Nullable FrameDigest read(MessageLog log, long index) {
        LogFrame frame = intactFrame(log, index);
        return frame == null ? null : of(frame);
    }

    /** Returns a bounded number of the newest frames of a range, newest first. */
    static List<FrameDigest> window(MessageLog log, long afterIndex, long throughIndex) {
        List<FrameDigest> digests = new ArrayList<>();
        long bytes = 0;
        long floor = Math.max(afterIndex, throughIndex - WINDOW_FRAMES_MAX);
        for (long index = throughIndex; index > floor && bytes < WINDOW_BYTES; index--) {
            LogFrame frame = intactFrame(log, index);
            if (frame == null) {
                break;
            }
            bytes += frame.payload().remaining();
            digests.add(of(frame));
        }
        return digests;
    }

    /** The store has recorded any damage; peers must still get their responses. */
    private static @Nullable LogFrame intactFrame(MessageLog log, long index) {
        try {
            return log.read(index);
        } catch (StoreDamagedException recorded) {
            return null;
        }
    }

    private static FrameDigest of(LogFrame frame) {
        if (frame.kind() != FrameKind.RECORD) {
            return new FrameDigest(frame.index(), frame.term(), -1, 0);
        }
        BatchRecord record = BatchRecord.of(frame.payload());
        return new FrameDigest(frame.index(), frame.term(), record.position(), record.crc());
    }

    boolean hasRecord() {
        return position >= 0;
    }

    /**
     * Whether both claim to be the same frame but differ. Different terms are left to the strategy,
     * which resolves them after an unclean election.
     */
    boolean contradicts(FrameDigest other) {
        return index == other.index && term.equals(other.term) && !equals(other);
    }
}
