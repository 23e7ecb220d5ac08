package io.waystation.store.lmdb.journal;

import io.waystation.spi.log.FrameKind;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;

/**
 * Finds the end of the log after whatever stopped it. Reads only: a journal that turns out to be
 * damaged is left as it is.
 *
 * <p>The log ends at the first frame that does not continue the chain. That is the torn tail of a
 * power cut, unless something tells that what is missing was forced: the start of this life was
 * behind it, the journal was closed behind it, or a frame further on was written when it was known
 * to be forced. Then it is damage. For one thread.
 */
final class Recovery {
    private final Start start;
    private final ChainRule rule;
    private final List<LiveFile> files;
    private final FrameReader reader = new FrameReader();
    private final Tail tail;

    /** The frame that was found to continue, and where. */
    private @Nullable FrameHeader found;

    private long foundAt;

    /**
     * @param files in order, without a gap, at least one
     */
    Recovery(Start start, ChainRule rule, List<LiveFile> files) {
        this.start = start;
        this.rule = rule;
        this.files = files;
        this.tail = Tail.before(files.getFirst().header);
    }

    /**
     * Finds the frames of all files.
     *
     * @return how many of the files are part of the log
     * @throws io.waystation.spi.WaystationException ({@code FATAL}) when something that was forced
     *     is damaged or missing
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

    /** The end of the log, in the last file that is part of it. */
    Tail tail() {
        return tail;
    }

    /** A file that was still empty when this life began may have been begun by an earlier one. */
    private boolean continues(FileHeader next) {
        boolean alive =
                next.firstIndex() - 1 > start.keptIndex()
                        ? next.life() == start.life()
                        : next.life() <= start.life();
        return alive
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
            file.place(ordinal++, foundAt, tail.position);
            tail.advance(frame, foundAt);
            file.setCount(ordinal);
            checkKept(file);
        }
    }

    /**
     * Finds the frame behind the tail: where the one before ends, or at the next block if the log
     * was forced or a new life began between the two. When a life began there, an earlier one may
     * have left a frame of its own: of the two places, and of the beginning of the next file, the
     * one with the latest life is where the log goes on.
     */
    private boolean find(LiveFile file, @Nullable FileHeader next) throws IOException {
        long near = tail.offset;
        long far = FrameHeader.nextBlock(near);
        FrameHeader first = candidate(file, near);
        FrameHeader second = far == near ? null : candidate(file, far);
        if (second != null && (first == null || second.life() > first.life())) {
            found = second;
            foundAt = far;
        } else {
            found = first;
            foundAt = near;
        }
        return found != null
                && (next == null || next.life() <= found.life() || !continues(next))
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
            throw Damage.at(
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
        checkBehind(last, last, FrameHeader.nextBlock(tail.offset));
        for (LiveFile behind : files.subList(used, files.size())) {
            if (behind.header.life() == start.life() && behind.header.forcedIndex() >= lost) {
                throw damaged(last, behind.file.path() + " was started after it was fsynced");
            }
            checkBehind(last, behind, FileHeader.LENGTH);
        }
        checkNextFile(last);
    }

    /** Looks for a frame of this life that was written when what is missing was forced. */
    private void checkBehind(LiveFile last, LiveFile file, long from) throws IOException {
        reader.open(file.file);
        for (long at = from; at < file.framesEnd(); at += FrameHeader.BLOCK) {
            FrameHeader frame = reader.header(at, file.framesEnd());
            if (frame != null && frame.life() == start.life() && frame.forcedIndex() > tail.index) {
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

    /** The trailer tells of a next file, which was durable before the trailer was written. */
    private void checkNextFile(LiveFile last) throws IOException {
        reader.open(last.file);
        ByteBuffer block = reader.block(FileHeader.trailerAt(last.header.size()));
        FileHeader next = FileHeader.trailer(block);
        if (next != null
                && next.sequence() == last.header.sequence() + 1
                && next.life() == start.life()
                && continues(next)) {
            Path missing = last.file.path().resolveSibling(FileNames.live(next.sequence()));
            throw Damage.in(missing, "the next file of the log is missing or was replaced");
        }
    }

    private RuntimeException damaged(LiveFile file, String why) {
        return Damage.at(
                file.file.path(),
                tail.offset,
                tail.index + 1,
                "the frame is missing or damaged, but " + why);
    }
}
