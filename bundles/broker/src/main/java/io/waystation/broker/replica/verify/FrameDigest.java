package io.waystation.broker.replica.verify;

import io.waystation.internal.store.StoreDamagedException;
import io.waystation.spi.Term;
import io.waystation.spi.log.BatchRecord;
import io.waystation.spi.log.FrameKind;
import io.waystation.spi.log.LogFrame;
import io.waystation.spi.log.MessageLog;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;

/**
 * The properties of a committed frame that must be equal on all replicas.
 *
 * @param position the log position of the frame's record; -1 if it has none
 * @param checksum the CRC-32C of the frame's record; 0 if it has none
 */
record FrameDigest(long index, Term term, long position, int checksum) {
    static final int WINDOW_FRAMES_MAX = 256;
    private static final int WINDOW_BYTES = 1 << 20;

    /** Returns the digest of a frame, or null if the frame is missing or damaged. */
    static @Nullable FrameDigest read(MessageLog log, long index) {
        LogFrame frame = intactFrame(log, index);
        return frame == null ? null : of(frame);
    }

    /**
     * Returns the digests of the newest log frames in an index range, newest first. Their number is
     * bounded.
     */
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

    /**
     * Reads a frame, or returns null if it is damaged. The store has already recorded the damage,
     * and peers must still get their responses.
     */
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
     * Returns whether two digests have the same index and term but different content. Frames with
     * different terms do not count, because the replication strategy reconciles them after an
     * unclean election.
     */
    boolean contradicts(FrameDigest other) {
        return index == other.index && term.equals(other.term) && !equals(other);
    }
}
