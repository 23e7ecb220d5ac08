package io.waystation.controller;

import io.waystation.controller.GroupCommand.ExtendReach;
import io.waystation.spi.NodeId;
import io.waystation.spi.mastership.LogEnd;
import io.waystation.spi.mastership.Reach;

import org.jspecify.annotations.Nullable;

import java.util.Map;

/**
 * How far masters may write. The controller moves the limit on when half of the way to it is gone,
 * so that nobody ever waits for it; but whatever a lost master can have told anybody lies before
 * it, and what comes after an unclean election begins behind it.
 */
public final class Reaches {
    /** How far the limit is ahead: enough for half an hour without any voter. */
    static final long HEADROOM = 64L << 30;

    private Reaches() {}

    /**
     * For a new master.
     *
     * @param longest position where the longest log ends that is known
     * @param isLossy whether others may have had more
     */
    static Reach elected(Reach before, long longest, boolean isLossy) {
        boolean isKnown = before.limit() != Reach.ANY.limit();
        long limit = isKnown ? before.limit() : 0;
        long start = before.start();
        if (isLossy) {
            // A controller that has lost its memory does not know how far others were.
            start = isKnown ? Math.max(limit, longest + 1) : longest + HEADROOM;
        }
        return new Reach(start, Math.max(limit, Math.max(start, longest) + HEADROOM));
    }

    /**
     * What is due for a group whose master gets on; null when nothing is.
     *
     * @param ends of the logs of replicas that are heard of
     */
    public static @Nullable ExtendReach due(GroupRecord group, Map<NodeId, LogEnd> ends) {
        NodeId master = group.master();
        LogEnd end = master == null ? null : ends.get(master);
        long limit = group.reach().limit();
        if (end != null && end.position() >= limit) {
            // The log has continued after the hole of a site failover.
            return new ExtendReach(group.group(), end.position() + HEADROOM);
        }
        boolean isDue =
                end != null && limit != Reach.ANY.limit() && limit - end.position() < HEADROOM / 2;
        return isDue ? new ExtendReach(group.group(), limit + HEADROOM / 2) : null;
    }
}
