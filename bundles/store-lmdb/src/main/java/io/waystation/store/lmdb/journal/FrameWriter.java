package io.waystation.store.lmdb.journal;

import io.waystation.spi.log.BatchRecord;
import io.waystation.spi.log.FrameKind;
import io.waystation.spi.log.LogFrame;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.zip.CRC32C;

/**
 * Writes frames with one gathering write, padded to a block boundary so that the operating system
 * never has to read a block first. Buffers are reused. Not thread-safe.
 */
final class FrameWriter {
    /**
     * The maximum number of frames per write, which keeps it within the operating system's limit of
     * 1,024 buffers.
     */
    static final int FRAMES_MAX = 256;

    /**
     * The number of bytes reserved before each frame header, which hold the alignment padding of
     * the previous frame.
     */
    private static final int PADDING = 8;

    private final CRC32C crc = new CRC32C();
    private final ByteBuffer headers =
            ByteBuffer.allocateDirect(FRAMES_MAX * (PADDING + FrameHeader.LENGTH));
    private final ByteBuffer[] headerOf = new ByteBuffer[FRAMES_MAX];
    private final ByteBuffer[] sources = new ByteBuffer[2 * FRAMES_MAX + 1];
    private final ByteBuffer zeros = ByteBuffer.allocateDirect(FrameHeader.BLOCK);

    FrameWriter() {
        int length = PADDING + FrameHeader.LENGTH;
        for (int i = 0; i < FRAMES_MAX; i++) {
            headerOf[i] = headers.slice(i * length, length);
        }
    }

    /**
     * Writes frames that fit into the file, and records their offsets and positions.
     *
     * @param frames at most {@link #FRAMES_MAX} frames
     * @param at the file offset of the first frame
     * @param forcedIndex the last index known to be fsynced
     * @param tail the end of the log, which is advanced past the last frame on success
     */
    void write(LiveFile file, List<LogFrame> frames, long at, long forcedIndex, LogEnd tail)
            throws IOException {
        int count = frames.size();
        int ordinal = file.count();
        long position = tail.position;
        long chain = tail.chain;
        long end = at;
        for (int i = 0; i < count; i++) {
            LogFrame frame = frames.get(i);
            ByteBuffer payload = frame.payload();
            long start = FrameHeader.padded(end);
            int padding = (int) (start - end);
            boolean isRecord = frame.kind() == FrameKind.RECORD;
            position = isRecord ? BatchRecord.startBehind(position, payload) : position;
            file.recordFrame(ordinal + i, start, position);
            ByteBuffer header = headerOf[i];
            fill(header, frame, tail.incarnation, forcedIndex);
            chain = FrameHeader.seal(header, PADDING, crc, chain);
            sources[2 * i] = header.limit(header.capacity()).position(PADDING - padding);
            sources[2 * i + 1] = payload.duplicate();
            end = start + FrameHeader.LENGTH + payload.remaining();
            position += isRecord ? payload.remaining() : 0;
        }
        sources[2 * count] = zeros.position(0).limit((int) (FrameHeader.nextBlock(end) - end));
        file.file.write(sources, 2 * count + 1, at);
        for (int i = 0; i < count; i++) {
            // Drop the reference, so that the payload is not retained until this slot is reused.
            sources[2 * i + 1] = zeros;
        }
        tail.index += count;
        tail.term = frames.getLast().term().value();
        tail.chain = chain;
        tail.position = position;
        tail.offset = FrameHeader.padded(end);
        file.setCount(ordinal + count);
    }

    private void fill(ByteBuffer header, LogFrame frame, long incarnation, long forcedIndex) {
        header.clear();
        header.putLong(0)
                .putInt(frame.payload().remaining())
                .put(FrameHeader.VERSION)
                .put(frame.kind().tag())
                .putShort(FrameHeader.MAGIC)
                .putLong(frame.index())
                .putLong(frame.term().value())
                .putLong(incarnation)
                .putLong(forcedIndex)
                .putInt(payloadCrc(frame));
    }

    private int payloadCrc(LogFrame frame) {
        ByteBuffer payload = frame.payload();
        if (frame.kind() == FrameKind.RECORD) {
            return BatchRecord.of(payload).crc();
        }
        crc.reset();
        crc.update(payload.duplicate());
        return (int) crc.getValue();
    }
}
