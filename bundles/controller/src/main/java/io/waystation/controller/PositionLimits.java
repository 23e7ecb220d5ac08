package io.waystation.controller;

import io.waystation.controller.GroupCommand.ExtendPositionLimit;
import io.waystation.spi.NodeId;
import io.waystation.spi.mastership.LogEnd;
import io.waystation.spi.mastership.Reach;

import org.jspecify.annotations.Nullable;

import java.util.Map;

/**
 * Computes the reserved position limit, which is the log position up to which a master may write.
 * The controller raises the limit when half of the headroom is used, so that the master never has
 * to wait for an extension.
 *
 * <p>Any position that a failed master has exposed to clients is below the limit. After an unclean
 * election the log continues above the limit, so that no position is reused.
 */
public final class PositionLimits {
    /**
     * How far the limit is set beyond the log end, in bytes. It lets a master write for half an
     * hour while no voter is available to raise the limit.
     */
    public static final long HEADROOM = 64L << 30;

    private PositionLimits() {}

    /**
     * Returns the range of log positions to reserve for a newly elected master.
     *
     * @param longest the end position of the longest known log
     * @param isLossy whether the election may lose entries that only other replicas had
     */
    static Reach forNewMaster(Reach before, long longest, boolean isLossy) {
        boolean isKnown = before.limit() != Reach.ANY.limit();
        long limit = isKnown ? before.limit() : 0;
        long start = before.start();
        if (isLossy) {
            // Continue above every position that the previous master may have used. If the
            // controller has lost its state, the previous limit is unknown, so skip {@code
            // HEADROOM} bytes beyond the longest log.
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
            // A disaster-recovery failover has left a gap in the log positions, which moved the log
            // end past the limit. Compute the new limit from the log end.
            return new ExtendPositionLimit(group.group(), end.position() + HEADROOM);
        }
        boolean isDue =
                end != null && limit != Reach.ANY.limit() && limit - end.position() < HEADROOM / 2;
        return isDue ? new ExtendPositionLimit(group.group(), limit + HEADROOM / 2) : null;
    }
}
