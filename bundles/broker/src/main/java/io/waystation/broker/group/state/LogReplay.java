package io.waystation.broker.group.state;

import io.waystation.broker.group.site.SiteState;
import io.waystation.internal.store.GroupStore;
import io.waystation.spi.log.BatchRecord;
import io.waystation.spi.log.FrameKind;
import io.waystation.spi.log.LogFrame;
import io.waystation.spi.log.MessageLog;

import java.util.List;
import java.util.Optional;

/**
 * Applies committed log frames to a store before a group engine starts using that store. Not
 * thread-safe.
 */
public final class LogReplay {
    private final MessageLog log;
    private final SiteState site;
    private final Applier applier;

    /** Applies all frames that the store's log already holds. */
    public LogReplay(GroupStore store) {
        GroupState state = new GroupState(new PendingState(store));
        state.load(store.state());
        log = store.log();
        site = new SiteState(store);
        applier = new Applier(store, state, site);
        applyAll();
    }

    /**
     * Appends and applies a frame, unless the log already contains a frame with that index. Throws
     * the same exceptions as {@link MessageLog#append(List)}.
     */
    public void add(LogFrame frame) {
        if (frame.index() > log.bounds().lastIndex()) {
            log.append(List.of(frame));
            applyAll();
        }
    }

    /**
     * Returns the frame that ends the log's link to another site, or empty if it has none.
     *
     * @param last the last frame of the log, which must hold a record
     */
    public Optional<LogFrame> unlinkAfter(LogFrame last) {
        return site.unlinkRecord(BatchRecord.of(last.payload()).storeTimeMs())
                .map(record ->
                        new LogFrame(
                                last.index() + 1, last.term(), FrameKind.RECORD, record.bytes()));
    }

    private void applyAll() {
        while (applier.appliedIndex() < log.bounds().lastIndex()) {
            applier.applyNext();
        }
    }
}
