package io.waystation.broker.replica;

import io.waystation.internal.store.SnapshotLog;
import io.waystation.spi.Term;
import io.waystation.spi.WaystationException;
import io.waystation.spi.WaystationException.Category;
import io.waystation.spi.log.FrameKind;
import io.waystation.spi.log.LogFrame;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.LongStream;

/**
 * Reads the log of a snapshot on another node of this cluster. A query consists of its kind (int8)
 * and its arguments; numbers are big-endian. Not thread-safe.
 */
final class PeerLog implements SnapshotLog {
    private static final byte EXTENT = 0;
    private static final byte INDEX_AFTER = 1;
    private static final byte SUMMARY = 2;
    private static final byte FRAMES = 3;
    private static final byte STATE = 4;
    private static final byte RANGES = 5;
    private static final byte RECLAIMED = 6;

    private static final int FRAME_HEADER_LENGTH = 2 * Long.BYTES + 1 + Integer.BYTES;

    private final UnaryOperator<ByteBuffer> peer;

    /**
     * Creates a reader.
     *
     * @param peer passes a query to {@link #serve} on the other node, and waits for the result
     */
    PeerLog(UnaryOperator<ByteBuffer> peer) {
        this.peer = peer;
    }

    /** Returns the result of a query. */
    static ByteBuffer serve(SnapshotLog log, ByteBuffer in) {
        byte kind = in.get();
        return switch (kind) {
            case EXTENT -> {
                Extent extent = log.extent();
                yield numbers(0, extent.startPosition(), extent.statePosition(), extent.lastIndex())
                        .flip();
            }
            case INDEX_AFTER -> numbers(0, log.indexAfter(in.getLong())).flip();
            case SUMMARY -> {
                Summary summary = log.summarize(in.getLong(), in.getLong());
                byte[] digest = summary.digest().getBytes(StandardCharsets.UTF_8);
                yield numbers(digest.length, summary.records(), summary.bytes()).put(digest).flip();
            }
            case FRAMES -> encode(log.read(in.getLong(), in.getLong(), bytesMax(in)));
            case STATE -> {
                byte[] key = new byte[in.remaining()];
                in.get(key);
                yield log.state(key).orElseGet(() -> ByteBuffer.allocate(0));
            }
            case RANGES ->
                    numbers(
                                    0,
                                    log.reclaimed().stream()
                                            .flatMapToLong(range ->
                                                    LongStream.of(
                                                            range.from(),
                                                            range.to(),
                                                            range.bytes()))
                                            .toArray())
                            .flip();
            case RECLAIMED -> encode(log.readReclaimed(in.getLong(), in.getLong(), bytesMax(in)));
            default -> throw new WaystationException(Category.ERROR, "Unknown log query " + kind);
        };
    }

    /**
     * Limits a response, so that it fits into one message even if it ends with the largest record.
     */
    private static int bytesMax(ByteBuffer in) {
        return Math.clamp(in.getLong(), 1, CopyMessage.CHUNK_BYTES);
    }

    private static ByteBuffer encode(Batch batch) {
        int length = batch.gaps().size() * 3 * Long.BYTES;
        for (LogFrame frame : batch.frames()) {
            length += FRAME_HEADER_LENGTH + frame.payload().remaining();
        }
        ByteBuffer out = numbers(length, batch.frames().size());
        for (LogFrame frame : batch.frames()) {
            out.putLong(frame.index()).putLong(frame.term().value()).put(frame.kind().tag());
            out.putInt(frame.payload().remaining()).put(frame.payload().duplicate());
        }
        batch.gaps().forEach(gap -> out.putLong(gap.queue()).putLong(gap.from()).putLong(gap.to()));
        return out.flip();
    }

    @Override
    public Extent extent() {
        ByteBuffer in = call(EXTENT);
        return new Extent(in.getLong(), in.getLong(), in.getLong());
    }

    @Override
    public long indexAfter(long position) {
        return call(INDEX_AFTER, position).getLong();
    }

    @Override
    public Summary summarize(long fromIndex, long toIndex) {
        ByteBuffer in = call(SUMMARY, fromIndex, toIndex);
        return new Summary(
                in.getLong(), in.getLong(), StandardCharsets.UTF_8.decode(in).toString());
    }

    @Override
    public Batch read(long fromIndex, long toIndex, int bytesMax) {
        return batch(call(FRAMES, fromIndex, toIndex, bytesMax));
    }

    @Override
    public List<Range> reclaimed() {
        List<Range> ranges = new ArrayList<>();
        for (ByteBuffer in = call(RANGES); in.hasRemaining(); ) {
            ranges.add(new Range(in.getLong(), in.getLong(), in.getLong()));
        }
        return ranges;
    }

    @Override
    public Batch readReclaimed(long from, long to, int bytesMax) {
        return batch(call(RECLAIMED, from, to, bytesMax));
    }

    private static Batch batch(ByteBuffer in) {
        List<LogFrame> frames = new ArrayList<>();
        for (long left = in.getLong(); left > 0; left--) {
            frames.add(
                    new LogFrame(
                            in.getLong(),
                            new Term(in.getLong()),
                            FrameKind.of(in.get()),
                            payload(in)));
        }
        List<OffsetGap> gaps = new ArrayList<>();
        while (in.hasRemaining()) {
            gaps.add(new OffsetGap(in.getLong(), in.getLong(), in.getLong()));
        }
        return new Batch(frames, gaps);
    }

    private static ByteBuffer payload(ByteBuffer in) {
        int length = in.getInt();
        ByteBuffer payload = in.slice(in.position(), length);
        in.position(in.position() + length);
        return payload;
    }

    @Override
    public Optional<ByteBuffer> state(byte[] key) {
        return Optional.of(call(STATE, ByteBuffer.wrap(key))).filter(ByteBuffer::hasRemaining);
    }

    private ByteBuffer call(byte kind, long... arguments) {
        return call(kind, numbers(0, arguments).flip());
    }

    private ByteBuffer call(byte kind, ByteBuffer arguments) {
        return peer.apply(
                ByteBuffer.allocate(1 + arguments.remaining()).put(kind).put(arguments).flip());
    }

    /** Returns a buffer that starts with the numbers and has room for {@code moreBytes}. */
    private static ByteBuffer numbers(int moreBytes, long... numbers) {
        ByteBuffer out = ByteBuffer.allocate(numbers.length * Long.BYTES + moreBytes);
        Arrays.stream(numbers).forEach(out::putLong);
        return out;
    }

    @Override
    public void close() {
        // The other node closes the log when it deletes the snapshot.
    }
}
