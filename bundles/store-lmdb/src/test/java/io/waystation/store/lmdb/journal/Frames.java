package io.waystation.store.lmdb.journal;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.waystation.spi.Term;
import io.waystation.spi.log.BatchBuilder;
import io.waystation.spi.log.BatchRecord;
import io.waystation.spi.log.EntryKind;
import io.waystation.spi.log.FrameKind;
import io.waystation.spi.log.LogBounds;
import io.waystation.spi.log.LogFrame;

import java.nio.ByteBuffer;

/** Creates test frames whose content is determined by their index, position and variant. */
final class Frames {
    private Frames() {}

    static LogFrame record(long index, long position, int variant, int bodyLength) {
        BatchBuilder builder = new BatchBuilder(256);
        builder.begin(position, 1000 + index);
        ByteBuffer body = builder.beginEntry(EntryKind.TRIM, 1, bodyLength);
        for (int i = 0; i < bodyLength; i++) {
            body.put((byte) (index * 31 + variant * 7L + i));
        }
        builder.endEntry();
        BatchRecord record = builder.finish();
        return new LogFrame(index, new Term(1), FrameKind.RECORD, record.bytes());
    }

    static LogFrame noOp(long index) {
        return new LogFrame(index, new Term(1), FrameKind.NO_OP, ByteBuffer.allocate(0));
    }

    static LogFrame configuration(long index, long term, int... bytes) {
        ByteBuffer payload = ByteBuffer.allocate(bytes.length);
        for (int value : bytes) {
            payload.put((byte) value);
        }
        return new LogFrame(index, new Term(term), FrameKind.CONFIGURATION, payload.flip());
    }

    /** Returns a record frame that continues a log with the given bounds. */
    static LogFrame next(LogBounds bounds, int bodyLength) {
        return record(bounds.lastIndex() + 1, bounds.endPosition(), 0, bodyLength);
    }

    /** Returns the log position after a frame that starts at the given position. */
    static long endOf(LogFrame frame, long position) {
        return frame.kind() == FrameKind.RECORD ? position + frame.payload().remaining() : position;
    }

    static void assertSame(LogFrame expected, LogFrame actual) {
        assertEquals(expected.index(), actual.index());
        assertEquals(expected.term(), actual.term());
        assertEquals(expected.kind(), actual.kind());
        assertEquals(expected.payload(), actual.payload(), () -> "payload of " + expected.index());
    }
}
