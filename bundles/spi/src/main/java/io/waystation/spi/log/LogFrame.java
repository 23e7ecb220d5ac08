package io.waystation.spi.log;

import io.waystation.spi.Term;

import java.nio.ByteBuffer;

/**
 * One entry in a replica's log. A frame wraps a payload with the index and term that the
 * replication strategy assigned to it.
 *
 * @param index the sequence number, starting at 1, without gaps
 * @param term the term in which the frame was written; never lower than the previous frame's
 * @param payload a batch record for {@link FrameKind#RECORD}, otherwise strategy-specific bytes,
 *     possibly empty. Readers must not change its position or limit
 */
public record LogFrame(long index, Term term, FrameKind kind, ByteBuffer payload) {

    /** Returns whether this frame holds a record that contains the given log position. */
    public boolean covers(long position) {
        if (kind != FrameKind.RECORD) {
            return false;
        }
        BatchRecord record = BatchRecord.of(payload);
        return position >= record.position() && position < record.endPosition();
    }
}
