package io.waystation.broker.group.retention;

import io.waystation.broker.group.settings.GroupSettings;
import io.waystation.broker.group.settings.LimitHold;
import io.waystation.broker.group.settings.PolicySettings;
import io.waystation.internal.store.GroupStore;
import io.waystation.spi.env.NodeClock;

import java.util.concurrent.TimeUnit;

/**
 * Keeps retention within a {@link LimitHold}, and reports what that and unconfirmed policies
 * withhold. Used on the group's executor.
 */
final class UnconfirmedLimits {
    /** Nodes are missing during every upgrade, so only a longer wait raises the alarm. */
    private static final long QUIET_WAIT_NS = TimeUnit.HOURS.toNanos(1);

    private final GroupSettings settings;
    private final GroupStore store;
    private final UnreadScanner unread;
    private final PolicyCutoffs cutoffs;
    private final RetentionAlarms alarms;
    private final NodeClock clock;
    private long quietUntilNs;

    UnconfirmedLimits(
            GroupSettings settings,
            GroupStore store,
            Scanners scanners,
            RetentionAlarms alarms,
            NodeClock clock) {
        this.settings = settings;
        this.store = store;
        this.unread = scanners.unread();
        this.cutoffs = scanners.cutoffs();
        this.alarms = alarms;
        this.clock = clock;
        quietUntilNs = clock.monotonicNs() + QUIET_WAIT_NS;
    }

    /** Returns the position up to which the limits may delete messages, and updates the alarm. */
    long positionMax(RetentionLimits limits) {
        LimitHold hold = settings.hold().orElse(null);
        long allowed = hold == null ? Long.MAX_VALUE : allowed(hold, limits);
        boolean awaitsNodes = hold != null && hold.awaitsNodes();
        if (!awaitsNodes) {
            quietUntilNs = clock.monotonicNs() + QUIET_WAIT_NS;
        }
        boolean isQuiet = awaitsNodes && clock.monotonicNs() - quietUntilNs < 0;
        if (hold != null
                && !isQuiet
                && Math.max(limits.readOrNot(), limits.byDefaultAge())
                        > Math.max(allowed, store.trimmedPosition())) {
            alarms.held(preview(limits), awaitsNodes);
        } else if (isPolicyHeld(limits)) {
            alarms.held(preview(limits), false);
        } else {
            alarms.notHeld();
        }
        return allowed;
    }

    /** Returns the unread messages that the limits delete once they are confirmed. */
    Unread preview(RetentionLimits limits) {
        return settings.hold().isPresent() || !settings.policies().isConfirmed()
                ? unread.before(onceConfirmed(limits))
                : Unread.NONE;
    }

    /** Returns the unread messages that limits delete as soon as an operator has set them. */
    Unread deletedBy(RetentionLimits limits) {
        return unread.before(cutoffs(limits, settings.policies()));
    }

    private boolean isPolicyHeld(RetentionLimits limits) {
        return !settings.policies().isConfirmed()
                && unread.before(
                                        onceConfirmed(limits)
                                                .exceeding(cutoffs(limits, settings.policies())))
                                .messages()
                        > 0;
    }

    private Cutoffs onceConfirmed(RetentionLimits limits) {
        return cutoffs(limits, settings.policies().confirmed());
    }

    private Cutoffs cutoffs(RetentionLimits limits, PolicySettings policies) {
        Cutoffs byRules = cutoffs.of(limits, policies, Long.MAX_VALUE);
        return limits.rules().deletesUnreadForSpace()
                ? byRules.atLeast(Cutoffs.Cutoff.before(limits.byDisk()))
                : byRules;
    }

    private long allowed(LimitHold hold, RetentionLimits limits) {
        RetentionLimits held = limits.with(hold.limits());
        if (hold.awaitsNodes()) {
            return Math.max(held.readOrNot(), unread.consumedPrefix(limits.byDisk()));
        }
        long firstUnread = unread.firstPosition(cutoffs(limits, settings.policies()));
        return firstUnread < hold.position()
                ? Math.max(held.readOrNot(), firstUnread)
                : Long.MAX_VALUE;
    }
}
