package io.waystation.simulation.store;

import io.waystation.spi.Term;
import io.waystation.spi.log.FrameKind;
import io.waystation.spi.log.LogFrame;

import java.nio.ByteBuffer;

/**
 * A frame on the simulated disk.
 *
 * @param number the append sequence number, which is never reused
 * @param position the log position at which the frame starts; only frames that contain a record
 *     advance the position
 */
@SuppressWarnings("ArrayRecordComponent") // The array component is safe, because equals() is never
// called on this record.
record StoredFrame(
        long number, long index, Term term, FrameKind kind, byte[] payload, long position) {

    long endPosition() {
        return kind == FrameKind.RECORD ? position + payload.length : position;
    }

    /**
     * Converts this frame to a {@link LogFrame} with a copy of the payload, which the caller may
     * safely modify.
     */
    LogFrame toLogFrame() {
        return new LogFrame(index, term, kind, ByteBuffer.wrap(payload.clone()));
    }
}
