package io.waystation.controller;

import io.waystation.controller.GroupCommand.ExtendPositionLimit;
import io.waystation.spi.NodeId;
import io.waystation.spi.mastership.LogEnd;
import io.waystation.spi.mastership.Reach;

import org.jspecify.annotations.Nullable;

import java.util.Map;

/**
 * Computes the reserved position limit up to which a master may write. The controller raises the
 * limit when half of the headroom is used, so that a master never waits for it. Every position that
 * a lost master can have exposed is below the limit, and the log continues above it after an
 * unclean election.
 */
public final class PositionLimits {
    /**
     * The distance of the limit from the log end, in bytes: enough for half an hour without any
     * voter.
     */
    public static final long HEADROOM = 64L << 30;

    private PositionLimits() {}

    /**
     * Returns the positions to reserve for a newly elected master.
     *
     * @param longest the end position of the longest known log
     * @param isLossy whether other replicas may have had more entries
     */
    static Reach forNewMaster(Reach before, long longest, boolean isLossy) {
        boolean isKnown = before.limit() != Reach.ANY.limit();
        long limit = isKnown ? before.limit() : 0;
        long start = before.start();
        if (isLossy) {
            // A controller that has lost its state does not know the previous limit, so it skips a
            // full headroom.
            start = isKnown ? Math.max(limit, longest + 1) : longest + HEADROOM;
        }
        return new Reach(start, Math.max(limit, Math.max(start, longest) + HEADROOM));
    }

    /**
     * Returns the command that raises a group's limit, or null if its master still has enough
     * headroom.
     *
     * @param ends the log ends of the reachable replicas
     */
    public static @Nullable ExtendPositionLimit extensionDue(
            GroupRecord group, Map<NodeId, LogEnd> ends) {
        NodeId master = group.master();
        LogEnd end = master == null ? null : ends.get(master);
        long limit = group.reservedPositions().limit();
        if (end != null && end.position() >= limit) {
            // The log has continued after the offset gap of a site failover.
            return new ExtendPositionLimit(group.group(), end.position() + HEADROOM);
        }
        boolean isDue =
                end != null && limit != Reach.ANY.limit() && limit - end.position() < HEADROOM / 2;
        return isDue ? new ExtendPositionLimit(group.group(), limit + HEADROOM / 2) : null;
    }
}
