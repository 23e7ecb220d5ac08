package io.waystation.store.lmdb.journal;

import io.waystation.spi.Check;
import io.waystation.spi.Term;
import io.waystation.spi.WaystationException;
import io.waystation.spi.log.FrameKind;
import io.waystation.spi.log.LogBounds;
import io.waystation.spi.log.LogFrame;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.zip.CRC32C;

/**
 * Reads journal frames without locking while other threads append, truncate and recycle. A read can
 * therefore fail validation because of a concurrent change. The failure is reported as damage only
 * if the journal still has that frame at the same location afterwards. Thread-safe.
 */
final class JournalReader {
    private static final String FRAME_CHANGED = "the frame has changed since it was written";

    private final LiveFiles live;

    JournalReader(LiveFiles live) {
        this.live = live;
    }

    @Nullable LogFrame read(long index) {
        LiveFile file = fileOf(index);
        if (file == null) {
            return null;
        }
        long offset = file.offsetOf(index);
        IOException failure = null;
        try {
            LogFrame frame = read(file, offset, index);
            if (frame != null) {
                return frame;
            }
        } catch (IOException e) {
            failure = e;
        }
        if (!isStillAt(file, offset, index)) {
            return null;
        }
        WaystationException damage =
                JournalErrors.damagedAt(file.file.path(), offset, index, FRAME_CHANGED);
        if (failure != null) {
            damage.addSuppressed(failure);
        }
        throw damage;
    }

    private @Nullable LiveFile fileOf(long index) {
        return index > live.bounds().lastIndex() ? null : live.fileOf(index);
    }

    private boolean isStillAt(LiveFile file, long offset, long index) {
        return fileOf(index) == file && file.offsetOf(index) == offset;
    }

    private static @Nullable LogFrame read(LiveFile file, long offset, long index)
            throws IOException {
        CRC32C crc = new CRC32C();
        ByteBuffer header = ByteBuffer.allocate(FrameHeader.LENGTH);
        file.file.read(header, offset);
        FrameHeader frame = FrameHeader.decode(header.clear(), 0, crc);
        if (frame == null || frame.index() != index) {
            return null;
        }
        ByteBuffer payload = ByteBuffer.allocate(frame.length());
        file.file.read(payload, offset + FrameHeader.LENGTH);
        payload.clear();
        return FrameReader.isIntact(payload, 0, frame, file.positionOf(index), crc)
                ? logFrame(frame, payload)
                : null;
    }

    private static LogFrame logFrame(FrameHeader frame, ByteBuffer payload) {
        return new LogFrame(
                frame.index(), new Term(frame.term()), FrameKind.of(frame.kind()), payload);
    }

    long indexOf(long position) {
        LogBounds bounds = live.bounds();
        return position < bounds.startPosition() || position >= bounds.endPosition()
                ? -1
                : live.indexAt(position);
    }

    void forEachFrom(long index, Consumer<LogFrame> visitor) {
        long last = live.bounds().lastIndex();
        FrameReader reader = new FrameReader();
        LiveFile open = null;
        for (long i = index; i <= last; i++) {
            LiveFile file = fileOf(i);
            Check.input(file != null, "index %s is not in the journal", i);
            try {
                if (Objects.requireNonNull(file) != open) {
                    reader.open(file.file);
                    open = file;
                }
                visitor.accept(readNext(reader, file, i));
            } catch (IOException e) {
                throw JournalErrors.failed("reading", file.file.path(), e);
            }
        }
    }

    private LogFrame readNext(FrameReader reader, LiveFile file, long index) throws IOException {
        long offset = file.offsetOf(index);
        FrameHeader frame = reader.header(offset, file.framesEnd());
        if (frame != null
                && frame.index() == index
                && reader.isIntact(frame, offset, file.positionOf(index))) {
            return logFrame(frame, reader.payload(frame, offset));
        }
        Check.input(isStillAt(file, offset, index), "index %s is no longer in the journal", index);
        throw JournalErrors.damagedAt(file.file.path(), offset, index, FRAME_CHANGED);
    }
}
