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

/**
 * Appends frames to the journal, and rolls to a new file when the last one is full. Not
 * thread-safe: the journal's write lock guards it.
 */
final class Appender {
    private final Path directory;
    private final JournalFiles files;
    private final JournalSettings settings;
    private final FilePool pool;
    private final LiveFiles live;
    private final FrameWriter writer = new FrameWriter();
    private final LogEnd tail;

    /** A working copy of the log's end, which advances while frames are being written. */
    private final LogEnd next = new LogEnd();

    /** The files reserved for the append in progress. It is empty between appends. */
    private final ArrayDeque<JournalFile> reserved = new ArrayDeque<>();

    private boolean needsBlockAlignment = true;
    private boolean hasRolled;

    Appender(
            Path directory,
            JournalFiles files,
            JournalSettings settings,
            FilePool pool,
            LiveFiles live,
            LogEnd tail) {
        this.directory = directory;
        this.files = files;
        this.settings = settings;
        this.pool = pool;
        this.live = live;
        this.tail = tail;
    }

    LogEnd tail() {
        return tail;
    }

    /**
     * Makes the next frame start at a disk block boundary. The preceding frames are or will be
     * fsynced, and must not share a block with unsynced frames.
     */
    void startAtBlock() {
        needsBlockAlignment = true;
    }

    /** Returns whether the last call of {@link #append} started a new file. */
    boolean hasRolled() {
        return hasRolled;
    }

    /**
     * Writes frames and advances the end of the log.
     *
     * @param mayGrow whether the journal may exceed its maximum size
     * @throws WaystationException ({@code RETRY} or {@code ERROR}) if the frames are rejected;
     *     nothing has then been written
     */
    void append(List<LogFrame> frames, boolean mayGrow) throws IOException {
        hasRolled = false;
        checkContinues(frames);
        reserve(frames, mayGrow);
        next.set(tail);
        long forcedIndex = live.forcedIndex();
        int from = 0;
        while (from < frames.size()) {
            int to = endOfFittingFrames(frames, from);
            if (to == from) {
                roll(reserved.remove(), forcedIndex);
            } else {
                LiveFile file = live.last();
                file.isDirty = true;
                boolean isAll = to - from == frames.size();
                List<LogFrame> part = isAll ? frames : frames.subList(from, to);
                writer.write(file, part, nextOffset(), forcedIndex, next);
                needsBlockAlignment = false;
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

    /** Reserves all additional files that the frames need, before anything is written. */
    private void reserve(List<LogFrame> frames, boolean mayGrow) {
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
                    checkCapacity(size, bytes, mayGrow);
                    reserved.add(pool.take(size));
                    at = FileHeader.LENGTH;
                    end = FileHeader.framesEnd(size);
                }
                at += length;
            }
        } catch (RuntimeException e) {
            reserved.forEach(pool::release);
            reserved.clear();
            throw e;
        }
    }

    private long sizeFor(long frameLength) {
        long sizeMin = FrameHeader.nextBlock(frameLength) + 2L * FileHeader.LENGTH;
        return Math.max(settings.fileBytes(), sizeMin);
    }

    private void checkCapacity(long size, long bytes, boolean mayGrow) {
        if (size > settings.totalBytesMax()) {
            throw new WaystationException(
                    Category.ERROR,
                    "A frame that needs a file of "
                            + size
                            + " bytes is too large for a journal of "
                            + settings.totalBytesMax());
        }
        if (bytes > settings.totalBytesMax() && !mayGrow) {
            throw new WaystationException(
                    Category.RETRY, "Journal full: the flush to LMDB is behind in " + directory);
        }
    }

    /**
     * Determines how many frames, starting at {@code from}, fit into the last file in one write.
     * Returns the list index after the last of them.
     */
    private int endOfFittingFrames(List<LogFrame> frames, int from) {
        long at = nextOffset();
        long end = live.last().framesEnd();
        int toMax = Math.min(frames.size(), from + FrameWriter.FRAMES_MAX);
        int to = from;
        while (to < toMax) {
            at += lengthOf(frames.get(to));
            if (at > end) {
                break;
            }
            to++;
        }
        return to;
    }

    private long nextOffset() {
        return needsBlockAlignment ? FrameHeader.nextBlock(next.offset) : next.offset;
    }

    private static long lengthOf(LogFrame frame) {
        return FrameHeader.padded(FrameHeader.LENGTH + frame.payload().remaining());
    }

    private void roll(JournalFile spare, long forcedIndex) throws IOException {
        hasRolled = true;
        LiveFile full = live.last();
        FileHeader header = headerFor(next, full.header.sequence() + 1, forcedIndex, spare.size());
        LiveFile started = LiveFile.begin(directory, files, spare, header);
        full.isDirty = true;
        full.file.write(
                new ByteBuffer[] {header.asTrailer()}, 1, FileHeader.trailerAt(full.header.size()));
        live.add(started);
        next.offset = FileHeader.LENGTH;
    }

    static FileHeader headerFor(LogEnd tail, long sequence, long forcedIndex, long size) {
        return new FileHeader(
                sequence,
                tail.incarnation,
                tail.index + 1,
                tail.position,
                tail.chain,
                tail.term,
                forcedIndex,
                size);
    }
}
