package io.waystation.broker.replica;

import io.waystation.broker.group.lineage.StoreLineage;
import io.waystation.internal.log.Lineage;
import io.waystation.internal.store.GroupStore;
import io.waystation.spi.Term;
import io.waystation.spi.log.BatchRecord;
import io.waystation.spi.log.FrameKind;
import io.waystation.spi.log.LogBounds;
import io.waystation.spi.log.LogFrame;
import io.waystation.spi.log.MessageLog;

import org.jspecify.annotations.Nullable;

/**
 * Decides whether a replaced log can be deleted safely, which is the case if it is a prefix of its
 * replacement.
 */
final class PrefixProof {
    private PrefixProof() {}

    /**
     * Returns whether the old log is a prefix of the replacement. Returns false if that cannot be
     * determined.
     *
     * @param lastIndex the old log's last frame that is not in a quarantined tail
     */
    static boolean holds(GroupStore old, long lastIndex, GroupStore replacement) {
        LogFrame last = lastRecord(old.log(), lastIndex);
        // If the old log has no records, compare up to its start position. Its state table can
        // still hold messages from the part of the log that retention has deleted.
        long end = old.log().bounds().startPosition();
        if (last != null) {
            BatchRecord record = BatchRecord.of(last.payload());
            long index = replacement.log().indexOf(record.position());
            LogFrame same = index < 0 ? null : replacement.log().read(index);
            if (same != null) {
                return same.payload().equals(last.payload());
            }
            end = record.endPosition();
        }
        if (end == 0) {
            return true;
        }
        Lineage.Comparison comparison =
                StoreLineage.appended(old).compare(StoreLineage.appended(replacement));
        if (comparison.relation() != Lineage.Relation.UNKNOWN) {
            return end <= comparison.commonPosition();
        }
        Term term = last == null ? old.log().bounds().lastTerm() : last.term();
        // Reclaimed frames have not expired: their live messages are still needed.
        boolean isReclaimed =
                replacement.reclaimStatus().position() > 0
                        && end > replacement.status().trimmedPosition();
        return !isReclaimed && expired(end, term, replacement.log());
    }

    /**
     * Returns whether the replacement log contained the old log's records before retention deleted
     * them. This is the fallback if the logs' {@link Lineage}s cannot be compared. The terms of
     * both logs must have the same generation and promotion counter. One of these changes on every
     * unclean election or restore, which are the only events that discard committed records.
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

    static @Nullable LogFrame lastRecord(MessageLog log, long lastIndex) {
        for (long index = lastIndex; index >= log.bounds().firstIndex(); index--) {
            LogFrame frame = log.read(index);
            if (frame != null && frame.kind() == FrameKind.RECORD) {
                return frame;
            }
        }
        return null;
    }
}
