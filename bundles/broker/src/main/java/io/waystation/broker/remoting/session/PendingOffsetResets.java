package io.waystation.broker.remoting.session;

import io.waystation.broker.group.metadata.ResetLog;
import io.waystation.broker.group.state.GroupView;
import io.waystation.internal.alarm.SharedLimit;
import io.waystation.spi.alarm.ReplicaAlarms;
import io.waystation.spi.env.NodeClock;
import io.waystation.wire.ResponseCode;
import io.waystation.wire.WireException;

import org.jspecify.annotations.Nullable;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;

/**
 * Holds the offset resets that running consumers have not applied yet ({@link PendingReset}), by
 * consumer group and queue. Used on the master. Thread-safe.
 */
public final class PendingOffsetResets {
    private static final int RESETS_MAX = 100_000;
    private static final SharedLimit LIMIT =
            new SharedLimit(
                    "pending offset resets",
                    RESETS_MAX,
                    "Let consumers adopt them before resetting more.");

    private final Map<Key, PendingReset> resets = new ConcurrentHashMap<>();

    private record Key(String group, long queue) {}

    /** Returns whether no further resets may be added. */
    boolean isFull() {
        return resets.size() >= RESETS_MAX;
    }

    /** Throws a {@link WireException} if no further resets may be added. */
    public void checkRoom() {
        if (isFull()) {
            throw new WireException(ResponseCode.SYSTEM_BUSY, "too many offset resets are pending");
        }
    }

    void reportLimits(ReplicaAlarms alarms) {
        LIMIT.report(resets.size(), alarms);
    }

    public boolean isEmpty() {
        return resets.isEmpty();
    }

    /**
     * Adds an offset reset, which supersedes an earlier one for the same consumer group and queue.
     */
    public void put(String group, long queue, PendingReset reset) {
        PendingReset earlier = resets.put(new Key(group, queue), reset);
        if (earlier != null) {
            earlier.cancel();
        }
    }

    public @Nullable PendingReset find(String group, long queue) {
        return resets.isEmpty() ? null : resets.get(new Key(group, queue));
    }

    /**
     * Loads the unfinished resets that earlier masters recorded in the log. Must be called when
     * mastership begins.
     */
    public void inherit(ResetLog resetLog, GroupView view, NodeClock clock) {
        for (ResetLog.Reset stored : resetLog.pending()) {
            // If the consumer group's committed offset differs from the reset's target offset, the
            // reset was already applied, superseded or refused.
            if (view.offset(stored.group(), stored.queue()) == stored.offset()) {
                resets.putIfAbsent(
                        new Key(stored.group(), stored.queue()), pending(stored, resetLog, clock));
            } else {
                resetLog.end(stored.group(), stored.queue());
            }
        }
    }

    /** Applies a logged reset to every consumer that pulls or commits at another offset. */
    public void enforce(ResetLog.Reset logged, ResetLog resetLog, NodeClock clock) {
        put(logged.group(), logged.queue(), pending(logged, resetLog, clock));
    }

    private static PendingReset pending(ResetLog.Reset logged, ResetLog resetLog, NodeClock clock) {
        PendingReset reset = PendingReset.inherited(logged.offset(), clock);
        reset.whenEnded(() -> resetLog.end(logged.group(), logged.queue()));
        return reset;
    }

    /**
     * Cancels and removes all pending offset resets. Called when this replica stops being master.
     */
    public void clear() {
        resets.values().forEach(PendingReset::cancel);
        resets.clear();
    }

    void expire(Predicate<String> hasMembers) {
        resets.entrySet()
                .removeIf(each -> each.getValue().expire(hasMembers.test(each.getKey().group())));
    }
}
