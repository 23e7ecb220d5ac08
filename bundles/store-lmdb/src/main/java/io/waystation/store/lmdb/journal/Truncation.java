package io.waystation.store.lmdb.journal;

import java.io.IOException;
import java.nio.file.Path;

/**
 * Ends the log at another place than it did. A new {@linkplain Start life} begins there, so nothing
 * counts that an earlier one wrote behind it; a crash at any step leaves the log ending there or
 * where it ended before. Only while everything is forced, and nobody else writes.
 */
final class Truncation {
    private final Path folder;
    private final JournalFiles files;
    private final ChainRule rule;
    private final FilePool pool;
    private final StartFile startFile;
    private final LiveFiles live;
    private final Appender appender;

    Truncation(Opening opening, LiveFiles live, Appender appender) {
        this.folder = opening.folder;
        this.files = opening.files;
        this.rule = opening.rule;
        this.pool = opening.pool;
        this.startFile = opening.startFile();
        this.live = live;
        this.appender = appender;
    }

    /** Forgets every frame behind an index. */
    void cutBehind(long lastIndexKept) throws IOException {
        Tail kept = tailAt(lastIndexKept);
        beginLife(kept);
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

    private Tail tailAt(long index) throws IOException {
        LiveFile file = live.holding(index);
        if (file == null) {
            return Tail.before(live.first().header);
        }
        FrameReader reader = new FrameReader();
        reader.open(file.file);
        long offset = file.offsetOf(index);
        FrameHeader frame = reader.header(offset, file.framesEnd());
        if (frame == null || frame.index() != index) {
            throw Damage.at(
                    file.file.path(), offset, index, "the frame has changed since it was written");
        }
        Tail kept = new Tail();
        kept.position = file.positionOf(index);
        kept.advance(frame, offset);
        return kept;
    }

    /** Begins a life behind a tail; the tail belongs to it then. */
    void beginLife(Tail kept) throws IOException {
        Start before = startFile.get();
        long life = rule.nextLife(before.life());
        startFile.put(before.next(life, kept, live.first().header.sequence()));
        kept.life = life;
        live.forced(kept.index);
        appender.startAtBlock();
    }

    /**
     * Forgets every frame; the next one has these coordinates.
     *
     * @param spare for the frames to come
     */
    void restart(long nextIndex, long nextPosition, JournalFile spare) throws IOException {
        Start before = startFile.get();
        long life = rule.nextLife(before.life());
        Tail empty = new Tail();
        empty.index = nextIndex - 1;
        empty.position = nextPosition;
        empty.chain = FrameHeader.chain(appender.tail().chain, 0, life);
        empty.offset = FileHeader.LENGTH;
        // Of the life before: until the start file names it, the file is a leftover like any other.
        empty.life = before.life();
        long sequence = live.last().header.sequence() + 1;
        FileHeader header = Appender.headerFor(empty, sequence, 0, spare.size());
        LiveFile begun = LiveFile.begin(folder, files, spare, header);
        startFile.put(before.next(life, empty, sequence));
        empty.life = life;
        LiveFile[] old = live.all();
        live.reset(begun);
        appender.tail().set(empty);
        appender.startAtBlock();
        live.forced(empty.index);
        live.publish(empty);
        for (LiveFile file : old) {
            pool.recycle(file.file);
        }
    }
}
