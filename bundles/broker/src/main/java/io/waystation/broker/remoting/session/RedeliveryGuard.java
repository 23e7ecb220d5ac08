package io.waystation.broker.remoting.session;

import io.waystation.broker.group.format.RedeliveryMark;
import io.waystation.broker.group.metadata.RedeliveryLog;
import io.waystation.broker.group.state.GroupView;
import io.waystation.broker.limits.ClientCompatibility;
import io.waystation.internal.store.QueueIndex;
import io.waystation.internal.store.QueueIndex.Hole;
import io.waystation.spi.env.NodeClock;
import io.waystation.wire.RemotingCommand;
import io.waystation.wire.net.RemotingChannel;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Redelivers messages whose consumption was recorded in a part of the log that was lost.
 *
 * <p>A consumer that fails to process a message sends it back for a retry and advances its offset.
 * If a site failover, an unclean election or a restore loses the retry, that offset would skip the
 * message forever. Each of these events leaves a gap in the queue's offsets. While a consumer
 * group's stored offset is before a gap, the master accepts commits only up to the offset that has
 * been delivered since the loss. A consumer that pulls beyond that offset is redirected to its
 * committed offset. The other replicas learn of the master's deliveries from the {@link
 * RedeliveryLog}.
 *
 * <p>Slaves also redirect, since a pull from a slave would otherwise skip the gap. Thread-safe. A
 * queue with a gap can cause disk reads.
 */
public final class RedeliveryGuard {
    private static final Logger LOG = LoggerFactory.getLogger(RedeliveryGuard.class);
    private static final int QUEUES_MAX = 100_000;

    /** The progress of a consumer group that needs no redelivery. */
    private static final long RELEASED = Long.MAX_VALUE;

    private final GroupView view;
    private final RedeliveryLog log;
    private final Sessions sessions;
    private final NodeClock clock;
    private final Map<Key, Backlog> backlogs = new ConcurrentHashMap<>();
    private final AtomicBoolean hasOverflowed = new AtomicBoolean();

    /** The end position of a restored log when it was opened; -1 if the log was not restored. */
    private volatile long restoredPosition = -1;

    private record Key(String group, long queue) {}

    /**
     * A consumer group's progress in redelivering the messages that precede the last offset gap of
     * a queue.
     *
     * @param lossPosition the log position at which the log continued after the loss
     * @param seenPosition the applied log position when this was the last loss
     * @param delivered the offset up to which this replica has delivered those messages
     *     contiguously
     */
    private record Backlog(Hole gap, long lossPosition, long seenPosition, AtomicLong delivered) {}

    RedeliveryGuard(GroupView view, RedeliveryLog log, Sessions sessions, NodeClock clock) {
        this.view = view;
        this.log = log;
        this.sessions = sessions;
        this.clock = clock;
    }

    /**
     * Treats the end of a log that was restored from a backup as an offset gap, because new
     * messages may reuse the offsets that the restore has lost. This applies until the replica is
     * closed.
     */
    public void restoredAt(long position) {
        restoredPosition = position;
    }

    /**
     * Clears the redelivery progress of all consumer groups. Must be called when this replica
     * becomes master or stops being master.
     */
    public void clear() {
        backlogs.clear();
        hasOverflowed.set(false);
    }

    /** Returns whether an offset commit would skip messages that have to be delivered again. */
    public boolean skipsMessages(String group, long queue, long offset) {
        Backlog backlog = backlog(group, queue);
        return backlog != null && isBeyond(backlog, group, queue, offset);
    }

    /**
     * Returns whether an offset commit may proceed without an error response. A commit that skips
     * messages that need redelivery is rejected, with two exceptions. A group member gets no error,
     * because its pulls are redirected instead. The Puller API of Waystation's client, which the
     * console also uses, may set any offset.
     */
    public boolean admits(
            RemotingChannel channel,
            RemotingCommand request,
            String group,
            long queue,
            long offset) {
        Backlog backlog = backlog(group, queue);
        if (backlog == null
                || !isBeyond(backlog, group, queue, offset)
                || sessions.member(channel, group) != null) {
            return true;
        }
        boolean isPuller = ClientCompatibility.isPuller(request);
        if (isPuller) {
            advance(backlog, group, queue, RELEASED);
        }
        return isPuller;
    }

    /**
     * Redirects the consumer to its group's committed offset if its pull would skip messages that
     * must be delivered again.
     *
     * @param commit the offset that the pull commits, or -1
     * @param isFromPush whether the request identifies its sender as a push consumer
     */
    public void pulls(
            RemotingChannel channel,
            String group,
            long queue,
            long from,
            long commit,
            boolean isFromPush) {
        Backlog backlog = backlog(group, queue);
        if (backlog == null || !isBeyond(backlog, group, queue, from)) {
            return;
        }
        ConsumerSession session = sessions.consumers(group);
        boolean isMember = session != null && sessions.member(channel, group) != null;
        boolean isPush = isFromPush || (isMember && session != null && session.isPush());
        if (session != null && session.isBroadcasting()) {
            advance(backlog, group, queue, RELEASED);
        } else if (isPush || (isMember && view.offset(group, queue) >= 0)) {
            long accepted =
                    isBeyond(backlog, group, queue, commit) || commit > backlog.gap.start()
                            ? -1
                            : commit;
            redirect(group, queue, Math.max(accepted, start(group, queue)));
        } else if (session == null || isMember) {
            // The application manages its own offsets, so do not redirect it.
            advance(backlog, group, queue, RELEASED);
        }
    }

    /** Records that a pull was answered with the messages of a range of offsets. */
    public void delivered(String group, long queue, long from, long next) {
        Backlog backlog = backlogs.isEmpty() ? null : backlogs.get(new Key(group, queue));
        if (backlog == null || backlog.delivered.get() >= backlog.gap.start()) {
            return;
        }
        long position = position(backlog, group, queue);
        // A pull that starts at the end of an earlier gap still counts as contiguous.
        if (from <= position || from <= skipGap(queue, position)) {
            advance(backlog, group, queue, next);
        }
    }

    /**
     * Records that a consumer has queried its committed offset. If its group has none, the consumer
     * starts at its configured position and is not redirected.
     */
    public void queried(RemotingChannel channel, String group, long queue) {
        Backlog backlog = view.offset(group, queue) < 0 ? backlog(group, queue) : null;
        if (backlog != null && sessions.member(channel, group) != null) {
            advance(backlog, group, queue, RELEASED);
        }
    }

    private void advance(Backlog backlog, String group, long queue, long offset) {
        boolean isProgress =
                position(backlog, group, queue) < Math.min(offset, backlog.gap.start());
        backlog.delivered.accumulateAndGet(offset, Math::max);
        // Any client can invent a group name, which must not add to the stored state.
        if (isProgress && (view.group(group) != null || view.offset(group, queue) >= 0)) {
            log.record(group, queue, new RedeliveryMark(offset, backlog.seenPosition));
        }
    }

    private void redirect(String group, long queue, long offset) {
        PendingReset pending = sessions.resets().find(group, queue);
        if (pending == null || pending.isOver()) {
            LOG.info(
                    "Consumer group {} is ahead of its stored offset {} after a loss of data; its"
                            + " messages are delivered again from there",
                    group,
                    offset);
            sessions.resets().put(group, queue, PendingReset.inherited(offset, clock));
        }
    }

    private boolean isBeyond(Backlog backlog, String group, long queue, long offset) {
        long position = position(backlog, group, queue);
        // A consumer group without a stored offset may use any offset after the gap, because it is
        // assumed to have started consuming there.
        return position < backlog.gap.start()
                && offset > position
                && (offset < backlog.gap.end() || view.offset(group, queue) >= 0)
                && offset > skipGap(queue, position);
    }

    private long skipGap(long queue, long offset) {
        Hole gap = view.queue(queue).holeFrom(offset);
        return gap != null && gap.start() <= offset ? gap.end() : offset;
    }

    private long position(Backlog backlog, String group, long queue) {
        long delivered = backlog.delivered.get();
        if (delivered >= backlog.gap.start()) {
            return delivered;
        }
        long known = Math.max(delivered, start(group, queue));
        return known >= backlog.gap.start()
                ? known
                : Math.max(known, log.deliveredSince(group, queue, backlog.lossPosition));
    }

    private long start(String group, long queue) {
        return Math.max(view.offset(group, queue), view.queue(queue).minOffset());
    }

    /**
     * Returns a consumer group's redelivery progress in a queue, or null if the group's committed
     * offset is after all offset gaps of that queue.
     */
    private @Nullable Backlog backlog(String group, long queue) {
        Backlog known = backlogs.isEmpty() ? null : backlogs.get(new Key(group, queue));
        if (known != null) {
            return known;
        }
        QueueIndex index = view.queue(queue);
        Hole last = null;
        for (Hole gap = index.holeFrom(Math.max(0, view.offset(group, queue)));
                gap != null;
                gap = index.holeFrom(gap.end())) {
            last = gap;
        }
        // The offsets after a gap start at the position at which the log continued.
        long lossPosition = Math.max(restoredPosition, last == null ? 0 : last.end());
        if (last == null && restoredPosition >= 0) {
            last = new Hole(index.offsetFrom(restoredPosition), Long.MAX_VALUE);
        }
        return last == null ? null : track(new Key(group, queue), last, lossPosition);
    }

    private @Nullable Backlog track(Key key, Hole gap, long lossPosition) {
        if (backlogs.size() < QUEUES_MAX) {
            long seenPosition = view.storeStatus().appliedPosition();
            return backlogs.computeIfAbsent(
                    key, _ -> new Backlog(gap, lossPosition, seenPosition, new AtomicLong()));
        }
        if (!hasOverflowed.getAndSet(true)) {
            LOG.warn(
                    "More than {} consumer offsets are before an offset gap; running consumers of"
                            + " further queues are not made to read again",
                    QUEUES_MAX);
        }
        return null;
    }
}
