package io.waystation.store.lmdb.journal;

import io.waystation.spi.log.FrameKind;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;

/**
 * Finds the end of the journal's log after a shutdown or crash. It only reads, so a damaged journal
 * is left unchanged.
 *
 * <p>The log ends before the first frame that does not continue the checksum chain. This is
 * normally a torn write from a power failure. It is reported as damage if the missing frame is
 * known to have been fsynced. That is the case if the frame was in the log when the journal was
 * last opened, truncated or closed, or if a later frame records it as fsynced. Not thread-safe.
 */
final class Recovery {
    private final StartRecord start;
    private final ChainRule rule;
    private final List<LiveFile> files;
    private final FrameReader reader = new FrameReader();
    private final LogEnd tail;

    /**
     * The header of the log's next frame, which {@link #find} located at file offset {@code
     * foundAt}.
     */
    private @Nullable FrameHeader found;

    private long foundAt;

    /**
     * Creates a recovery scan of a journal's files.
     *
     * @param files at least one file, with consecutive sequence numbers
     */
    Recovery(StartRecord start, ChainRule rule, List<LiveFile> files) {
        this.start = start;
        this.rule = rule;
        this.files = files;
        this.tail = LogEnd.before(files.getFirst().header);
    }

    /**
     * Scans and indexes the frames of all files.
     *
     * @return the number of leading files that are part of the log
     * @throws io.waystation.spi.WaystationException ({@code FATAL}) if fsynced data is damaged or
     *     missing
     */
    int run() throws IOException {
        checkKept(files.getFirst());
        int used = 0;
        do {
            tail.offset = FileHeader.LENGTH;
            scan(files.get(used), used + 1 < files.size() ? files.get(used + 1).header : null);
            used++;
        } while (used < files.size() && continues(files.get(used).header));
        checkEnd(used);
        return used;
    }

    /** Returns the end of the log, which lies in the last file that is part of it. */
    LogEnd tail() {
        return tail;
    }

    /**
     * Returns whether the file with the given header continues the log. The header may come from an
     * earlier journal incarnation (see {@link StartRecord}) if the file was still empty when the
     * current one started.
     */
    private boolean continues(FileHeader next) {
        boolean isValidIncarnation =
                next.firstIndex() - 1 > start.keptIndex()
                        ? next.incarnation() == start.incarnation()
                        : next.incarnation() <= start.incarnation();
        return isValidIncarnation
                && next.firstIndex() == tail.index + 1
                && next.chainBefore() == tail.chain
                && next.firstPosition() == tail.position;
    }

    private void scan(LiveFile file, @Nullable FileHeader next) throws IOException {
        reader.open(file.file);
        int ordinal = 0;
        while (find(file, next)) {
            FrameHeader frame = Objects.requireNonNull(found);
            tail.position = positionOfFound();
            file.recordFrame(ordinal++, foundAt, tail.position);
            tail.advance(frame, foundAt);
            file.setCount(ordinal);
            checkKept(file);
        }
    }

    /**
     * Finds the log's next frame, which can be in three places: directly after the previous frame,
     * at the next block boundary (after an fsync or a new journal incarnation), or in the next
     * file. Any of these places may hold a stale frame from an earlier incarnation, so the
     * candidate with the latest incarnation is chosen.
     */
    private boolean find(LiveFile file, @Nullable FileHeader next) throws IOException {
        long adjacent = tail.offset;
        long aligned = FrameHeader.nextBlock(adjacent);
        FrameHeader first = candidate(file, adjacent);
        FrameHeader second = aligned == adjacent ? null : candidate(file, aligned);
        if (second != null && (first == null || second.incarnation() > first.incarnation())) {
            found = second;
            foundAt = aligned;
        } else {
            found = first;
            foundAt = adjacent;
        }
        return found != null
                && (next == null || next.incarnation() <= found.incarnation() || !continues(next))
                && reader.isIntact(found, foundAt, positionOfFound());
    }

    private long positionOfFound() throws IOException {
        return reader.positionOf(Objects.requireNonNull(found), foundAt, tail.position);
    }

    private @Nullable FrameHeader candidate(LiveFile file, long offset) throws IOException {
        FrameHeader frame = reader.header(offset, file.framesEnd());
        if (frame == null
                || frame.index() != tail.index + 1
                || frame.term() < tail.term
                || !rule.continues(frame, tail, start)) {
            return null;
        }
        FrameKind.of(frame.kind());
        return frame;
    }

    private void checkKept(LiveFile file) {
        if (tail.index == start.keptIndex()
                && (tail.chain != start.keptChain() || tail.position != start.keptPosition())) {
            throw JournalErrors.damagedAt(
                    file.file.path(),
                    tail.offset,
                    tail.index,
                    "not the frame with which the log ended when it was last opened or truncated");
        }
    }

    private void checkEnd(int used) throws IOException {
        LiveFile last = files.get(used - 1);
        long lost = tail.index + 1;
        if (lost <= start.forcedIndex()) {
            throw damaged(last, "the log was fsynced up to index " + start.forcedIndex());
        }
        if (start.isStopped()) {
            return;
        }
        checkLaterFrames(last, last, FrameHeader.nextBlock(tail.offset));
        for (LiveFile later : files.subList(used, files.size())) {
            if (later.header.incarnation() == start.incarnation()
                    && later.header.forcedIndex() >= lost) {
                throw damaged(last, later.file.path() + " was started after it was fsynced");
            }
            checkLaterFrames(last, later, FileHeader.LENGTH);
        }
        checkNextFile(last);
    }

    /**
     * Checks that no fsynced frame was lost. Scans the file beyond the recovered end of the log,
     * and fails if a frame of the current journal incarnation records a higher index as fsynced.
     */
    private void checkLaterFrames(LiveFile last, LiveFile file, long from) throws IOException {
        reader.open(file.file);
        for (long at = from; at < file.framesEnd(); at += FrameHeader.BLOCK) {
            FrameHeader frame = reader.header(at, file.framesEnd());
            if (frame != null
                    && frame.incarnation() == start.incarnation()
                    && frame.forcedIndex() > tail.index) {
                throw damaged(
                        last,
                        "the frame at offset "
                                + at
                                + " of "
                                + file.file.path()
                                + " was written when the log was fsynced up to index "
                                + frame.forcedIndex());
            }
        }
    }

    /**
     * Fails if the last file's trailer refers to a following file that is missing. A crash cannot
     * cause this, because a file is made durable before the trailer that refers to it is written.
     */
    private void checkNextFile(LiveFile last) throws IOException {
        reader.open(last.file);
        ByteBuffer block = reader.block(FileHeader.trailerAt(last.header.size()));
        FileHeader next = FileHeader.trailer(block);
        if (next != null
                && next.sequence() == last.header.sequence() + 1
                && next.incarnation() == start.incarnation()
                && continues(next)) {
            Path missing = last.file.path().resolveSibling(FileNames.live(next.sequence()));
            throw JournalErrors.damaged(
                    missing, "the next file of the log is missing or was replaced");
        }
    }

    private RuntimeException damaged(LiveFile file, String why) {
        return JournalErrors.damagedAt(
                file.file.path(),
                tail.offset,
                tail.index + 1,
                "the frame is missing or damaged, but " + why);
    }
}
