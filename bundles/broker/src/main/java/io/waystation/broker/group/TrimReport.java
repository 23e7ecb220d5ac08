package io.waystation.broker.group;

import io.waystation.broker.group.Trimmed.Cause;
import io.waystation.spi.env.NodeClock;
import io.waystation.spi.log.BatchRecord;
import io.waystation.spi.log.EntryKind;
import io.waystation.spi.log.FrameKind;
import io.waystation.spi.log.LogFrame;
import io.waystation.spi.log.MessageLog;
import io.waystation.spi.store.GroupStore;

import java.util.EnumSet;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * Tells what retention has let go, so that nobody misses messages without a word: at once when a
 * rule begins to, and then what it was in an hour. For the executor.
 */
final class TrimReport {
    private static final long PAUSE_NS = TimeUnit.HOURS.toNanos(1);

    private final GroupEvents events;
    private final GroupStore store;
    private final NodeClock clock;
    private final Set<Cause> causes = EnumSet.noneOf(Cause.class);
    private final Set<Cause> toldCauses = EnumSet.noneOf(Cause.class);
    private long bytes;
    private long toldNs;

    TrimReport(GroupEvents events, GroupStore store, NodeClock clock) {
        this.events = events;
        this.store = store;
        this.clock = clock;
    }

    /** Returns what reports a trim once it is committed. */
    Runnable of(long from, long to, Cause cause) {
        if (!mayHaveMessages(from, to)) {
            return () -> {};
        }
        return () -> {
            bytes += to - from;
            causes.add(cause);
            look();
        };
    }

    /** Whether a part of the log may have messages, not only what was noted beside them. */
    private boolean mayHaveMessages(long from, long to) {
        MessageLog log = store.log();
        long index = log.indexOf(from);
        for (LogFrame frame = log.read(index); frame != null; frame = log.read(index)) {
            if (frame.kind() == FrameKind.RECORD) {
                BatchRecord record = BatchRecord.of(frame.payload());
                if (record.endPosition() > to) {
                    return false;
                }
                if (record.contains(EntryKind.MESSAGE)) {
                    return true;
                }
            }
            index++;
        }
        return index <= log.bounds().lastIndex();
    }

    /** Tells what has waited for long enough. */
    void look() {
        long now = clock.monotonicNs();
        boolean isNews = !toldCauses.containsAll(causes) || now - toldNs >= PAUSE_NS;
        if (causes.isEmpty() || !isNews) {
            return;
        }
        events.onTrimmed(new Trimmed(bytes, store.finder().earliestStoreTimeMs(), causes));
        toldNs = now;
        toldCauses.clear();
        toldCauses.addAll(causes);
        causes.clear();
        bytes = 0;
    }
}
