package io.waystation.drlink.net;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.waystation.drlink.protocol.RemoteSnapshotLog;
import io.waystation.internal.store.SnapshotLog;
import io.waystation.spi.Term;
import io.waystation.spi.log.FrameKind;
import io.waystation.spi.log.LogFrame;

import org.junit.jupiter.api.Test;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;

/** Fixes the layout of the queries for a snapshot's log, which feature level 3 introduced. */
class SnapshotLogFormatTest {
    /** Returns its arguments, so that the responses also show how the requests were decoded. */
    private static final class EchoLog implements SnapshotLog {
        @Override
        public Extent extent() {
            return new Extent(1, 2, 3);
        }

        @Override
        public long indexAfter(long position) {
            return position + 1;
        }

        @Override
        public Summary summarize(long fromIndex, long toIndex) {
            return new Summary(fromIndex, toIndex, "");
        }

        @Override
        public Batch read(long fromIndex, long toIndex, int bytesMax) {
            LogFrame frame =
                    new LogFrame(
                            fromIndex, new Term(toIndex), FrameKind.NO_OP, ByteBuffer.allocate(0));
            return new Batch(List.of(frame), List.of(new OffsetGap(bytesMax, 8, 9)));
        }

        @Override
        public List<Range> reclaimed() {
            return List.of(new Range(4, 5, 6));
        }

        @Override
        public Batch readReclaimed(long from, long to, int bytesMax) {
            return read(from, to, bytesMax);
        }

        @Override
        public Optional<ByteBuffer> state(byte[] key) {
            return Optional.of(numbers(key.length));
        }

        @Override
        public void close() {}
    }

    @Test
    void queriesAndResponsesKeepTheirLayout() {
        assertEquals(numbers(1, 2, 3), response("EXTENT"));
        assertEquals(numbers(6), response("INDEX_AFTER", 5));
        assertEquals(numbers(5, 6, 0), response("SUMMARY", 5, 6));
        assertEquals(numbers(1, 5, 6, 2, 0, 1, 7, 8, 9), response("FRAMES", 5, 6, 7));
    }

    @Test
    void queriesOfLevel4KeepTheirLayout() {
        assertEquals(numbers(1, 4, 5, 6), response("RANGES"));
        assertEquals(numbers(1, 5, 6, 2, 0, 1, 7, 8, 9), response("RECLAIMED", 5, 6, 7));
        assertEquals(numbers(1, 8, 0), response("STATE", 0));
    }

    private static ByteBuffer response(String query, long... arguments) {
        PacketWriter request = new PacketWriter().text(query);
        for (long argument : arguments) {
            request.number(argument);
        }
        PacketWriter response = new PacketWriter();
        RemoteSnapshotLog.serve(new EchoLog(), new PacketReader(request.content(), 0), response);
        return response.content();
    }

    private static ByteBuffer numbers(long... values) {
        ByteBuffer bytes = ByteBuffer.allocate(values.length * Long.BYTES);
        bytes.asLongBuffer().put(values);
        return bytes;
    }
}
