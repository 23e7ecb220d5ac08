package io.waystation.store.lmdb.journal;

import io.waystation.spi.Term;
import io.waystation.spi.WaystationException;
import io.waystation.spi.WaystationException.Category;
import io.waystation.spi.log.BatchRecord;
import io.waystation.spi.log.FrameKind;
import io.waystation.spi.log.LogFrame;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.List;

/** Puts frames behind the tail of the log, in new files when the last one is full. Not locked. */
final class Appender {
    private final Path folder;
    private final JournalFiles files;
    private final JournalSettings settings;
    private final FilePool pool;
    private final LiveFiles live;
    private final FrameWriter writer = new FrameWriter();
    private final Tail tail;

    /** The tail while frames are being written. */
    private final Tail next = new Tail();

    /** Files that the frames being appended will need; empty between two appends. */
    private final ArrayDeque<JournalFile> reserved = new ArrayDeque<>();

    private boolean isBlockWanted = true;
    private boolean isRolled;

    Appender(
            Path folder,
            JournalFiles files,
            JournalSettings settings,
            FilePool pool,
            LiveFiles live,
            Tail tail) {
        this.folder = folder;
        this.files = files;
        this.settings = settings;
        this.pool = pool;
        this.live = live;
        this.tail = tail;
    }

    Tail tail() {
        return tail;
    }

    /** The next frame starts at a block of its own: what is before is being, or was, forced. */
    void startAtBlock() {
        isBlockWanted = true;
    }

    /** Whether the last call of {@link #append} has begun a new file. */
    boolean isRolled() {
        return isRolled;
    }

    /**
     * Writes frames; the tail is moved when this returns.
     *
     * @throws WaystationException ({@code RETRY} or {@code ERROR}) when nothing was written
     */
    void append(List<LogFrame> frames) throws IOException {
        isRolled = false;
        checkContinues(frames);
        reserve(frames);
        next.set(tail);
        long forcedIndex = live.forcedIndex();
        int from = 0;
        while (from < frames.size()) {
            int to = fitting(frames, from);
            if (to == from) {
                roll(reserved.remove(), forcedIndex);
            } else {
                LiveFile file = live.last();
                file.isDirty = true;
                boolean isAll = to - from == frames.size();
                List<LogFrame> part = isAll ? frames : frames.subList(from, to);
                writer.write(file, part, nextOffset(), forcedIndex, next);
                isBlockWanted = false;
                from = to;
            }
        }
        tail.set(next);
    }

    private void checkContinues(List<LogFrame> frames) {
        long index = tail.index;
        long term = tail.term;
        long position = tail.position;
        for (int i = 0; i < frames.size(); i++) {
            LogFrame frame = frames.get(i);
            int length = frame.payload().remaining();
            boolean isRecord = frame.kind() == FrameKind.RECORD;
            position = isRecord ? BatchRecord.startBehind(position, frame.payload()) : position;
            if (frame.index() != ++index
                    || frame.term().value() < term
                    || length > BatchRecord.LENGTH_MAX
                    || (isRecord && BatchRecord.of(frame.payload()).position() != position)) {
                throw new WaystationException(
                        Category.ERROR,
                        frame
                                + " does not continue the log: next are index "
                                + index
                                + ", term "
                                + new Term(term)
                                + " and position "
                                + position);
            }
            term = frame.term().value();
            position += isRecord ? length : 0;
        }
    }

    /** Gets the files that the frames will need behind the last one, before anything is written. */
    private void reserve(List<LogFrame> frames) {
        next.set(tail);
        long at = nextOffset();
        long end = live.last().framesEnd();
        long bytes = live.bytes();
        try {
            for (int i = 0; i < frames.size(); i++) {
                long length = lengthOf(frames.get(i));
                if (at + length > end) {
                    long size = sizeFor(length);
                    bytes += size;
                    checkRoom(size, bytes);
                    reserved.add(pool.take(size));
                    at = FileHeader.LENGTH;
                    end = FileHeader.framesEnd(size);
                }
                at += length;
            }
        } catch (RuntimeException e) {
            reserved.forEach(pool::giveBack);
            reserved.clear();
            throw e;
        }
    }

    private long sizeFor(long frameLength) {
        long least = FrameHeader.nextBlock(frameLength) + 2L * FileHeader.LENGTH;
        return Math.max(settings.fileBytes(), least);
    }

    private void checkRoom(long size, long bytes) {
        if (size > settings.totalBytesMax()) {
            throw new WaystationException(
                    Category.ERROR,
                    "A frame that needs a file of "
                            + size
                            + " bytes is too large for a journal of "
                            + settings.totalBytesMax());
        }
        if (bytes > settings.totalBytesMax()) {
            throw new WaystationException(
                    Category.RETRY, "Journal full: the flush to LMDB is behind in " + folder);
        }
    }

    /** Behind the last of the frames, from one on, that fit into the last file. */
    private int fitting(List<LogFrame> frames, int from) {
        long at = nextOffset();
        long end = live.last().framesEnd();
        int most = Math.min(frames.size(), from + FrameWriter.FRAMES_MAX);
        int to = from;
        while (to < most) {
            at += lengthOf(frames.get(to));
            if (at > end) {
                break;
            }
            to++;
        }
        return to;
    }

    private long nextOffset() {
        return isBlockWanted ? FrameHeader.nextBlock(next.offset) : next.offset;
    }

    private static long lengthOf(LogFrame frame) {
        return FrameHeader.padded(FrameHeader.LENGTH + frame.payload().remaining());
    }

    private void roll(JournalFile spare, long forcedIndex) throws IOException {
        isRolled = true;
        LiveFile full = live.last();
        FileHeader header = headerFor(next, full.header.sequence() + 1, forcedIndex, spare.size());
        LiveFile begun = LiveFile.begin(folder, files, spare, header);
        full.isDirty = true;
        full.file.write(
                new ByteBuffer[] {header.asTrailer()}, 1, FileHeader.trailerAt(full.header.size()));
        live.add(begun);
        next.offset = FileHeader.LENGTH;
    }

    static FileHeader headerFor(Tail tail, long sequence, long forcedIndex, long size) {
        return new FileHeader(
                sequence,
                tail.life,
                tail.index + 1,
                tail.position,
                tail.chain,
                tail.term,
                forcedIndex,
                size);
    }
}
