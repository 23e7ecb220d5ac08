package io.waystation.broker.replica;

import io.waystation.spi.Term;
import io.waystation.spi.log.BatchRecord;
import io.waystation.spi.log.FrameKind;
import io.waystation.spi.log.LogBounds;
import io.waystation.spi.log.LogFrame;
import io.waystation.spi.log.MessageLog;

import org.jspecify.annotations.Nullable;

/** Decides whether a replaced log can be deleted, because the log that replaces it continues it. */
final class PrefixProof {
    private PrefixProof() {}

    /**
     * Returns whether the replacement continues the old log. The answer is no if that is unknown.
     *
     * @param lastIndex the old log's last frame that is not in a quarantined tail
     */
    static boolean holds(MessageLog old, long lastIndex, MessageLog replacement) {
        LogFrame last = lastRecord(old, lastIndex);
        if (last == null) {
            // Once retention has run, the state can hold messages that the log no longer has.
            return old.bounds().startPosition() == 0
                    || expired(old.bounds().startPosition(), old.bounds().lastTerm(), replacement);
        }
        BatchRecord record = BatchRecord.of(last.payload());
        long index = replacement.indexOf(record.position());
        LogFrame same = index < 0 ? null : replacement.read(index);
        return same == null
                ? expired(record.endPosition(), last.term(), replacement)
                : same.payload().equals(last.payload());
    }

    /**
     * Whether retention has deleted the replacement's records up to the old log's end. Only an
     * unclean election or a restore takes committed records back, and both show in the term.
     */
    private static boolean expired(long endPosition, Term term, MessageLog replacement) {
        LogBounds bounds = replacement.bounds();
        LogFrame first = replacement.read(bounds.firstIndex());
        Term next = first == null ? bounds.lastTerm() : first.term();
        return endPosition <= bounds.startPosition()
                && next.promotion() == term.promotion()
                && next.generation() == term.generation()
                && next.number() >= term.number();
    }

    private static @Nullable LogFrame lastRecord(MessageLog log, long lastIndex) {
        for (long index = lastIndex; index >= log.bounds().firstIndex(); index--) {
            LogFrame frame = log.read(index);
            if (frame != null && frame.kind() == FrameKind.RECORD) {
                return frame;
            }
        }
        return null;
    }
}
