package io.waystation.replication.raft;

import io.waystation.internal.replication.ZonePolicy;
import io.waystation.spi.NodeId;
import io.waystation.spi.WaystationException;
import io.waystation.spi.WaystationException.Category;
import io.waystation.spi.env.SerialExecutor.Scheduled;
import io.waystation.spi.replication.GroupOptions.BelowMinimum;
import io.waystation.spi.replication.ReplicaContext;

import org.jspecify.annotations.Nullable;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.LongFunction;

/**
 * Delays a leader's commit notifications, and with them the acknowledgements to producers, until
 * enough zones store the records. This is needed because a Raft majority can be in a single zone.
 *
 * <p>If the required zones are disconnected or lag for more than {@code inSyncLagMs}, the gate is
 * bypassed. It stays bypassed until those zones catch up. If the zone policy is {@code refuse},
 * in-flight sends fail before the bypass starts, and new sends are refused.
 *
 * <p>Raft threads call {@link #committed} and {@link #setLeading}. All other methods run on the
 * group's executor. To avoid deadlock, Raft is never queried under this object's lock, because Raft
 * calls this class with its own locks held.
 */
final class ZoneGate {
    /**
     * The interval for polling the followers' progress. Polling is needed because SOFAJRaft only
     * reports when a majority has a record.
     */
    private static final long POLL_NS = TimeUnit.MILLISECONDS.toNanos(1);

    private final ReplicaContext context;
    private final LongFunction<Set<NodeId>> holders;
    private volatile ZonePolicy policy;
    private long lagMaxNs;

    /** Commits that the broker has not been notified of, oldest first. */
    private final Deque<Commit> delayed = new ArrayDeque<>();

    private long releasedIndex;

    /**
     * A counter of leadership changes, used to discard zone checks that were started under an
     * earlier leadership.
     */
    private long epoch;

    private boolean isLeading;
    private boolean isPolling;
    private boolean isBelowMinimum;

    private record Commit(long index, long timeNs, long epoch) {}

    /**
     * Creates a gate with the stored zone policy.
     *
     * @param holders returns the connected voters that store the log up to an index
     */
    ZoneGate(ReplicaContext context, LongFunction<Set<NodeId>> holders) {
        this.context = context;
        this.holders = holders;
        this.policy = StoredZonePolicy.read(context.log().meta());
        this.lagMaxNs = lagMaxNs(Map.of());
    }

    private long lagMaxNs(Map<String, String> options) {
        return TimeUnit.MILLISECONDS.toNanos(context.ports().options().with(options).inSyncLagMs());
    }

    /** Applies the group's options, also to the records in flight. */
    void configure(Map<String, String> options) {
        lagMaxNs = lagMaxNs(options);
        ZonePolicy next = ZonePolicy.of(options);
        if (next.equals(policy)) {
            return;
        }
        StoredZonePolicy.write(context.log().meta(), next);
        synchronized (this) {
            policy = next;
            if (next.minZones() == 1) {
                endBypass();
            } else if (isBelowMinimum) {
                bypass();
            }
        }
    }

    /**
     * Checks that enough zones are in sync to accept a write.
     *
     * @throws WaystationException ({@code RETRY}) if there are too few and the policy refuses
     *     writes
     */
    void checkWritable() {
        if (policy.minZones() == 1 || policy.belowMinZones() == BelowMinimum.DEGRADE) {
            return;
        }
        // Check that enough zones store the records that are already committed. This also covers a
        // retried send whose record the previous leader wrote, because such records are committed
        // without a zone check.
        Commit released = released();
        boolean isMet = policy.isMetBy(holders.apply(released.index()));
        update(released, isMet);
        if (!isMet) {
            throw new WaystationException(Category.RETRY, policy.refusal());
        }
    }

    /**
     * Checks periodically whether enough zones are still in sync, or are in sync again.
     *
     * @param recentIndex the commit index at the previous call
     */
    void tick(long recentIndex) {
        Commit released = released();
        update(
                released,
                policy.minZones() == 1
                        || policy.isMetBy(holders.apply(Math.min(recentIndex, released.index()))));
    }

    synchronized void committed(long index) {
        if (!isLeading || isBelowMinimum || policy.minZones() == 1) {
            release(index);
            return;
        }
        delayed.addLast(new Commit(index, nowNs(), epoch));
        if (!isPolling) {
            isPolling = true;
            context.executor().execute(this::poll);
        }
    }

    /**
     * Records a change of leadership. When leadership is gained, this must be called before the
     * broker is notified. When it is lost, this must be called after the broker is notified.
     */
    synchronized void setLeading(boolean leads) {
        epoch++;
        isLeading = leads;
        releaseAll();
        endBypass();
    }

    private void poll() {
        for (Commit next = nextDelayed(); next != null; next = nextDelayed()) {
            if (policy.isMetBy(holders.apply(next.index()))) {
                release(next.index());
            } else if (nowNs() - next.timeNs() > lagMaxNs) {
                update(next, false);
            } else {
                Scheduled _ = context.executor().schedule(POLL_NS, this::poll);
                return;
            }
        }
    }

    private synchronized @Nullable Commit nextDelayed() {
        isPolling = !delayed.isEmpty();
        return delayed.peekFirst();
    }

    private synchronized Commit released() {
        // Use at least index 1 for the zone check. Every member counts as having index 0, even a
        // disconnected one.
        return new Commit(Math.max(1, releasedIndex), nowNs(), epoch);
    }

    private synchronized void update(Commit observed, boolean isMet) {
        if (!isLeading || observed.epoch() != epoch) {
            return;
        }
        if (isMet) {
            endBypass();
        } else if (!isBelowMinimum) {
            bypass();
        }
    }

    private void bypass() {
        isBelowMinimum = true;
        if (policy.belowMinZones() == BelowMinimum.REFUSE) {
            context.listener().onDoubt(policy.refusal());
        }
        context.listener().alarms().raise(policy.alarm());
        releaseAll();
    }

    private void endBypass() {
        if (isBelowMinimum) {
            isBelowMinimum = false;
            context.listener().alarms().clear(ZonePolicy.ALARM, "");
        }
    }

    private void releaseAll() {
        if (!delayed.isEmpty()) {
            release(delayed.getLast().index());
        }
    }

    private synchronized void release(long index) {
        while (!delayed.isEmpty() && delayed.getFirst().index() <= index) {
            delayed.removeFirst();
        }
        if (index > releasedIndex) {
            releasedIndex = index;
            context.listener().onCommitted(index);
        }
    }

    private long nowNs() {
        return context.environment().clock().monotonicNs();
    }
}
