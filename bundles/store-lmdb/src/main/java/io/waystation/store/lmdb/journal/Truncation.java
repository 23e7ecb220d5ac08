package io.waystation.store.lmdb.journal;

import java.io.IOException;
import java.nio.file.Path;

/**
 * Truncates and resets the journal's log. Each operation starts a new journal {@linkplain
 * StartRecord incarnation}, whose number is stamped on every later frame. Recovery ignores frames
 * after the new end that carry an older number. After a crash, the log ends either at its new end
 * or at its old one. The caller must exclude all other writers, and must fsync the frames that are
 * kept.
 */
final class Truncation {
    private final Path directory;
    private final JournalFiles files;
    private final ChainRule rule;
    private final FilePool pool;
    private final StartFile startFile;
    private final LiveFiles live;
    private final Appender appender;

    Truncation(JournalLoader loader, LiveFiles live, Appender appender) {
        this.directory = loader.directory;
        this.files = loader.files;
        this.rule = loader.rule;
        this.pool = loader.pool;
        this.startFile = loader.startFile();
        this.live = live;
        this.appender = appender;
    }

    /** Removes all frames after an index. */
    void truncateAfter(long lastIndexKept) throws IOException {
        LogEnd kept = tailAt(lastIndexKept);
        startIncarnation(kept);
        appender.tail().set(kept);
        live.publish(kept);
        while (live.all().length > 1 && live.last().header.firstIndex() > lastIndexKept) {
            JournalFile dropped = live.last().file;
            live.removeLast();
            pool.recycle(dropped);
        }
        LiveFile last = live.last();
        last.setCount((int) (lastIndexKept - last.header.firstIndex() + 1));
        live.publish(kept);
    }

    private LogEnd tailAt(long index) throws IOException {
        LiveFile file = live.fileOf(index);
        if (file == null) {
            return LogEnd.before(live.first().header);
        }
        FrameReader reader = new FrameReader();
        reader.open(file.file);
        long offset = file.offsetOf(index);
        FrameHeader frame = reader.header(offset, file.framesEnd());
        if (frame == null || frame.index() != index) {
            throw JournalErrors.damagedAt(
                    file.file.path(), offset, index, "the frame has changed since it was written");
        }
        LogEnd kept = new LogEnd();
        kept.position = file.positionOf(index);
        kept.advance(frame, offset);
        return kept;
    }

    /**
     * Starts a new journal incarnation (see {@link StartRecord}) at the log end {@code kept}, and
     * stores the new incarnation number in {@code kept}.
     */
    void startIncarnation(LogEnd kept) throws IOException {
        StartRecord before = startFile.get();
        long incarnation = rule.nextIncarnation(before.incarnation());
        startFile.put(before.next(incarnation, kept, live.first().header.sequence()));
        kept.incarnation = incarnation;
        live.markForced(kept.index);
        appender.startAtBlock();
    }

    /**
     * Removes all frames, and restarts the log at the given index and position.
     *
     * @param spare the file for the new log's frames
     */
    void restart(long nextIndex, long nextPosition, JournalFile spare) throws IOException {
        StartRecord before = startFile.get();
        long incarnation = rule.nextIncarnation(before.incarnation());
        LogEnd empty = new LogEnd();
        empty.index = nextIndex - 1;
        empty.position = nextPosition;
        empty.chain = FrameHeader.chain(appender.tail().chain, 0, incarnation);
        empty.offset = FileHeader.LENGTH;
        // Write the new file's header with the journal's old incarnation number. Recovery then
        // treats the file as stale until the start record has been updated to refer to it.
        empty.incarnation = before.incarnation();
        long sequence = live.last().header.sequence() + 1;
        FileHeader header = Appender.headerFor(empty, sequence, 0, spare.size());
        LiveFile started = LiveFile.begin(directory, files, spare, header);
        startFile.put(before.next(incarnation, empty, sequence));
        empty.incarnation = incarnation;
        LiveFile[] old = live.all();
        live.reset(started);
        appender.tail().set(empty);
        appender.startAtBlock();
        live.markForced(empty.index);
        live.publish(empty);
        for (LiveFile file : old) {
            pool.recycle(file.file);
        }
    }
}
