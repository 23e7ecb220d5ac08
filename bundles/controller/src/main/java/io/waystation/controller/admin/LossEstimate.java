package io.waystation.controller.admin;

import io.waystation.controller.GroupRecord;
import io.waystation.spi.NodeId;
import io.waystation.spi.mastership.Reach;

import java.util.List;

/**
 * An estimate of the data that an unclean election would lose.
 *
 * @param bytesReported the log bytes that other in-sync replicas last reported beyond the
 *     candidate's committed position
 * @param bytesMax an upper bound on the lost bytes; {@link Long#MAX_VALUE} if unknown
 */
public record LossEstimate(long bytesReported, long bytesMax) {
    /** The minimum number of log bytes that a message occupies. */
    private static final long MESSAGE_BYTES_MIN = 128;

    /**
     * Estimates the loss from electing a candidate in a group that has no reachable in-sync
     * replica.
     *
     * @param lastReports the replica reports from a majority of the voters
     * @param committed the committed log position that the candidate has recorded
     */
    public static LossEstimate of(
            GroupRecord group,
            List<LastReplicaReport> lastReports,
            ReplicaView candidate,
            long committed) {
        // If the candidate missed an earlier unclean election, its log may contain entries that
        // were discarded then. Its committed position is unreliable in that case, so the estimate
        // starts from position 0.
        boolean isCurrentGeneration =
                candidate.end().term().generation() >= group.term().generation();
        long common = isCurrentGeneration ? committed : 0;
        long reported = common;
        long limit = common;
        for (NodeId node : group.inSync()) {
            if (!node.equals(candidate.node())) {
                LastReplicaReport report = LastReplicaReport.find(lastReports, group.group(), node);
                reported = Math.max(reported, report.position());
                limit = Math.max(limit, report.limit());
            }
        }
        limit = Math.min(limit, group.reservedPositions().limit());
        boolean isKnown = limit != Reach.ANY.limit();
        return new LossEstimate(
                reported - common, isKnown ? Math.max(reported, limit) - common : Long.MAX_VALUE);
    }

    /** Returns an upper bound on the number of messages in {@link #bytesReported}. */
    public long messagesReported() {
        return bytesReported / MESSAGE_BYTES_MIN;
    }

    /** Returns an upper bound on the number of lost messages. */
    public long messagesMax() {
        return bytesMax / MESSAGE_BYTES_MIN;
    }
}
