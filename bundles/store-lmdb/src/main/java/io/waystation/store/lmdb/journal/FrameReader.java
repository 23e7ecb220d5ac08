package io.waystation.store.lmdb.journal;

import io.waystation.spi.log.BatchRecord;
import io.waystation.spi.log.FrameKind;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Objects;
import java.util.zip.CRC32C;

/** Reads a journal file sequentially through a reusable buffer. Not thread-safe. */
final class FrameReader {
    private static final int WINDOW_LENGTH = 1 << 20;
    private static final int RECORD_POSITION_AT = 8;
    private static final int RECORD_CRC_AT = 44;

    private final CRC32C crc = new CRC32C();
    private ByteBuffer window = ByteBuffer.allocateDirect(WINDOW_LENGTH).limit(0);
    private @Nullable JournalFile file;
    private long base;

    void open(JournalFile next) {
        file = next;
        base = 0;
        window.limit(0);
    }

    /**
     * Returns the frame header at an offset, or null if it is not intact or the frame extends
     * beyond {@code end}.
     */
    @Nullable FrameHeader header(long offset, long end) throws IOException {
        if (offset + FrameHeader.LENGTH > end || !load(offset, FrameHeader.LENGTH)) {
            return null;
        }
        FrameHeader frame = FrameHeader.decode(window, (int) (offset - base), crc);
        boolean fits = frame != null && offset + FrameHeader.LENGTH + frame.length() <= end;
        return fits ? frame : null;
    }

    /**
     * Returns whether a frame's payload matches its checksum.
     *
     * @param position the expected log position, if the payload is a record
     */
    boolean isIntact(FrameHeader frame, long offset, long position) throws IOException {
        if (!load(offset, FrameHeader.LENGTH + frame.length())) {
            return false;
        }
        return isIntact(window, (int) (offset - base) + FrameHeader.LENGTH, frame, position, crc);
    }

    /**
     * Returns the log position at which a frame starts. The frame may be damaged.
     *
     * @param end the end position of the log before the frame
     */
    long positionOf(FrameHeader frame, long offset, long end) throws IOException {
        boolean isRecord =
                frame.kind() == FrameKind.RECORD.tag()
                        && frame.length() >= BatchRecord.HEADER_LENGTH
                        && load(offset, FrameHeader.LENGTH + frame.length());
        return isRecord ? BatchRecord.startBehind(end, payload(frame, offset)) : end;
    }

    static boolean isIntact(
            ByteBuffer buffer, int at, FrameHeader frame, long position, CRC32C crc) {
        int length = frame.length();
        if (frame.kind() != FrameKind.RECORD.tag()) {
            return FrameHeader.crc(buffer, at, length, crc) == frame.payloadCrc();
        }
        if (length < BatchRecord.HEADER_LENGTH
                || buffer.getInt(at) != length
                || buffer.getLong(at + RECORD_POSITION_AT) != position
                || buffer.getInt(at + RECORD_CRC_AT) != frame.payloadCrc()) {
            return false;
        }
        crc.reset();
        FrameHeader.update(buffer, at, RECORD_CRC_AT, crc);
        int rest = RECORD_CRC_AT + Integer.BYTES;
        FrameHeader.update(buffer, at + rest, length - rest, crc);
        return (int) crc.getValue() == frame.payloadCrc();
    }

    /** Returns the payload of an existing frame. The buffer is valid until the next call. */
    ByteBuffer payload(FrameHeader frame, long offset) throws IOException {
        load(offset, FrameHeader.LENGTH + frame.length());
        return window.slice((int) (offset - base) + FrameHeader.LENGTH, frame.length());
    }

    /**
     * Returns the block at an offset, which is shorter at the end of the file. The buffer is valid
     * until the next call.
     */
    ByteBuffer block(long offset) throws IOException {
        load(offset, FileHeader.LENGTH);
        int at = (int) (offset - base);
        return window.slice(at, Math.clamp(window.limit() - at, 0, FileHeader.LENGTH));
    }

    /**
     * Loads a range of the file into the read buffer, and returns false if the file ends before the
     * range does.
     */
    private boolean load(long offset, int length) throws IOException {
        if (offset >= base && offset + length <= base + window.limit()) {
            return true;
        }
        if (length > window.capacity()) {
            window = ByteBuffer.allocateDirect((int) FrameHeader.nextBlock(length));
        }
        base = offset;
        window.clear();
        Objects.requireNonNull(file).read(window, offset);
        window.flip();
        return window.limit() >= length;
    }
}
