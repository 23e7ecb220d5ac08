package io.waystation.controller.admin;

import static io.waystation.controller.GroupFixture.A;
import static io.waystation.controller.GroupFixture.B;
import static io.waystation.controller.GroupFixture.C;
import static io.waystation.controller.GroupFixture.GROUP;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.controller.GroupCommand.ExtendPositionLimit;
import io.waystation.controller.GroupFixture;
import io.waystation.controller.PositionLimits;
import io.waystation.controller.Verdict;
import io.waystation.controller.lease.AsyncAckLimit;
import io.waystation.spi.NodeId;
import io.waystation.spi.Term;
import io.waystation.spi.mastership.LogEnd;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Tests the limits on how far a master may write, and the data loss that is estimated from those
 * limits after the master fails.
 */
class LossEstimateTest {
    private static final long UNKNOWN = Long.MAX_VALUE;

    private final GroupFixture group = GroupFixture.running();

    private LossEstimate loss(List<List<LastReplicaReport>> reports, long committed) {
        LogEnd end = new LogEnd(9, group.group().term(), committed);
        ReplicaView candidate = new ReplicaView(GROUP, C, 1, Map.of(), end);
        return LossEstimate.of(
                group.group(), LastReplicaReport.ofMajority(reports, 2), candidate, committed);
    }

    private static LastReplicaReport report(NodeId node, long position, long limit) {
        return new LastReplicaReport(GROUP, node, position, limit, 5);
    }

    @Test
    void usesHighestReportedPositionAndLimit() {
        group.alterInSync(A, Set.of(A));
        List<LastReplicaReport> first = List.of(report(A, 12_000, 20_000));
        List<LastReplicaReport> second = List.of(report(A, 14_000, 18_000));
        assertEquals(new LossEstimate(4_000, 10_000), loss(List.of(first, second), 10_000));
    }

    /**
     * The reported write limit cannot be used without a majority, because a voter that did not
     * respond may have received a higher one.
     */
    @Test
    void fallsBackToReservedLimitWithoutMajority() {
        group.alterInSync(A, Set.of(A));
        List<LastReplicaReport> only = List.of(report(A, 12_000, 20_000));
        assertEquals(
                new LossEstimate(2_000, PositionLimits.HEADROOM - 10_000),
                loss(List.of(only, List.of()), 10_000),
                "no master writes beyond its reserved position limit");
    }

    @Test
    void considersAllInSyncReplicas() {
        group.alterInSync(A, Set.of(A, B));
        List<LastReplicaReport> reports =
                List.of(report(A, 12_000, 12_000), report(B, 13_000, 13_000));
        assertEquals(new LossEstimate(3_000, 3_000), loss(List.of(reports, reports), 10_000));
    }

    @Test
    void ackLimitScalesWithBytesWrittenBetweenHeartbeats() {
        AsyncAckLimit ackLimit = new AsyncAckLimit();
        long first = ackLimit.nextLimit("async", 0);
        assertTrue(first > 0);
        assertEquals(5_000_000 + 8 * 5_000_000, ackLimit.nextLimit("async", 5_000_000));
        assertEquals(45_000_000, ackLimit.nextLimit("async", 5_000_001), "never less than before");
        assertEquals(UNKNOWN, ackLimit.nextLimit("sync", 5_000_001));
        assertTrue(AsyncAckLimit.isNearLimit(first, first - 1));
    }

    @Test
    void extendsPositionLimitWhenHalfOfHeadroomIsUsed() {
        assertNull(PositionLimits.extensionDue(group.group(), Map.of(A, end(1))));
        assertNull(
                PositionLimits.extensionDue(
                        group.group(), Map.of(B, end(PositionLimits.HEADROOM))));
        ExtendPositionLimit due =
                PositionLimits.extensionDue(
                        group.group(), Map.of(A, end(PositionLimits.HEADROOM / 2 + 1)));
        assertEquals(new ExtendPositionLimit(GROUP, PositionLimits.HEADROOM / 2 * 3), due);
        long version = group.group().version();
        assertEquals(Verdict.CONFIRMED, group.apply(new ExtendPositionLimit(GROUP, 1L << 40)));
        assertEquals(
                Verdict.ALREADY_APPLIED, group.apply(new ExtendPositionLimit(GROUP, 1L << 40)));
        assertEquals(version + 1, group.group().version(), "a new version notifies the master");
        assertEquals(1L << 40, group.group().decision().reach().limit());
    }

    private static LogEnd end(long position) {
        return new LogEnd(1, Term.of(0, 0, 1), position);
    }
}
