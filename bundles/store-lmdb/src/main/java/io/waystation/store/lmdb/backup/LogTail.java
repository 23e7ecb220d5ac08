package io.waystation.store.lmdb.backup;

import io.waystation.internal.store.RestoreLog;
import io.waystation.spi.Term;
import io.waystation.spi.WaystationException;
import io.waystation.spi.WaystationException.Category;
import io.waystation.spi.log.BatchRecord;
import io.waystation.spi.log.EntryKind;
import io.waystation.spi.log.FrameKind;
import io.waystation.spi.log.LogFrame;
import io.waystation.spi.log.MessageLog;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;

/**
 * The log frames that are newer than a backup's snapshot, stored as a {@link RestoreLog}. A replica
 * whose group has no master cannot determine which of its unapplied frames were acknowledged, so
 * its backup includes them all.
 */
final class LogTail {
    private LogTail() {}

    /** Copies the log frames that are newer than a snapshot into the snapshot's directory. */
    static void write(Path snapshot, MessageLog log) throws IOException {
        long first = new SnapshotReader(snapshot).end().index() + 1;
        long last = log.bounds().lastIndex();
        Map<Term, Long> lastOfTerm = new HashMap<>();
        RestoreLog.write(
                snapshot,
                out -> {
                    for (long index = first; index <= last; index++) {
                        LogFrame frame = read(log, index);
                        lastOfTerm.put(frame.term(), index);
                        out.accept(frame);
                    }
                });
        // Check that no new master replaced frames during the copy. It is enough to check the last
        // frame of each term: if that frame still has the same term, no earlier frame has changed.
        lastOfTerm.forEach((term, index) -> {
            if (!read(log, index).term().equals(term)) {
                throw replaced();
            }
        });
    }

    private static LogFrame read(MessageLog log, long index) {
        LogFrame frame = log.read(index);
        if (frame == null) {
            throw replaced();
        }
        return frame;
    }

    private static WaystationException replaced() {
        return new WaystationException(
                Category.RETRY, "a new master has replaced the end of the log; repeat the backup");
    }

    /**
     * Visits the records in a backup's or snapshot's log tail, which holds the frames that were not
     * yet applied.
     */
    static void visitRecords(Path directory, Consumer<BatchRecord> visitor) {
        visit(
                directory,
                frame -> {
                    if (frame.kind() == FrameKind.RECORD) {
                        visitor.accept(BatchRecord.of(frame.payload()));
                    }
                });
    }

    /**
     * Counts the messages in a backup's log tail, which holds the frames that were not yet applied.
     */
    static long countMessages(Path directory) {
        long[] messages = {0};
        visitRecords(
                directory,
                record -> {
                    BatchRecord.Entries entries = record.entries();
                    while (entries.next()) {
                        messages[0] += entries.kind() == EntryKind.MESSAGE ? 1 : 0;
                    }
                });
        return messages[0];
    }

    /**
     * Visits the unapplied log frames that are stored with a backup or snapshot, if there are any.
     */
    static void visit(Path directory, Consumer<LogFrame> visitor) {
        try {
            if (Files.exists(RestoreLog.in(directory))) {
                RestoreLog.read(directory, visitor);
            }
        } catch (IOException e) {
            throw new WaystationException(
                    Category.ERROR, "Cannot read " + RestoreLog.in(directory) + ": " + e, e);
        }
    }
}
