package io.waystation.broker.group.retention;

import io.waystation.broker.group.format.RemovalCause;
import io.waystation.internal.store.GroupStore;
import io.waystation.spi.env.NodeClock;

import java.util.EnumSet;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * Reports what retention has deleted, so that messages never disappear unnoticed. A deletion with a
 * new cause is reported immediately; further deletions are summarized once an hour. Confined to the
 * group's executor.
 */
final class TrimReporter {
    private static final long REPORT_INTERVAL_NS = TimeUnit.HOURS.toNanos(1);

    private final RetentionListener listener;
    private final GroupStore store;
    private final NodeClock clock;
    private final Set<RemovalCause> causes = EnumSet.noneOf(RemovalCause.class);
    private final Set<RemovalCause> reportedCauses = EnumSet.noneOf(RemovalCause.class);
    private long bytes;
    private boolean isByTopic;
    private long reportedNs;

    TrimReporter(RetentionListener listener, GroupStore store, NodeClock clock) {
        this.listener = listener;
        this.store = store;
        this.clock = clock;
    }

    /** Returns a task that reports the deletions of a plan, to be run once they are committed. */
    Runnable reportTask(RetentionPlan plan, Removals removals) {
        Set<RemovalCause> added = removals.causes();
        long to = plan.trimPosition();
        // The difference of the positions would include the gap that a failover skips.
        long freed =
                added.isEmpty() ? 0 : Math.max(store.finder().bytesBefore(to), plan.cuts().bytes);
        return () -> {
            bytes += freed;
            isByTopic |= plan.cuts().messages > 0;
            causes.addAll(added);
            reportIfDue();
        };
    }

    /**
     * Reports the accumulated trims if they have a new cause or the report interval has elapsed.
     */
    void reportIfDue() {
        long now = clock.monotonicNs();
        boolean isDue =
                !reportedCauses.containsAll(causes) || now - reportedNs >= REPORT_INTERVAL_NS;
        if (causes.isEmpty() || !isDue) {
            return;
        }
        listener.onTrimmed(
                new TrimSummary(
                        bytes,
                        isByTopic ? TrimSummary.BY_TOPIC : store.finder().earliestStoreTimeMs(),
                        causes));
        reportedNs = now;
        reportedCauses.clear();
        reportedCauses.addAll(causes);
        causes.clear();
        bytes = 0;
        isByTopic = false;
    }
}
