package io.waystation.controller.lease;

import static io.waystation.controller.GroupFixture.A;
import static io.waystation.controller.GroupFixture.B;
import static io.waystation.controller.GroupFixture.C;
import static io.waystation.controller.GroupFixture.GROUP;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.controller.GroupCommand;
import io.waystation.controller.GroupFixture;
import io.waystation.controller.lease.MasterLease.Moment;
import io.waystation.spi.NodeId;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Tests the master's and the voter's side of a lease. */
class LeaseTest {
    private static final LeaseTimes TIMES = new LeaseTimes(1000, 100, 100);
    private static final NodeId V1 = new NodeId("v1");
    private static final NodeId V2 = new NodeId("v2");
    private static final NodeId V3 = new NodeId("v3");

    private final GroupFixture group = GroupFixture.running();
    private final MasterLease lease = new MasterLease(TIMES, Set.of(V1, V2, V3));
    private final List<Long> stored = new ArrayList<>();
    private final LeaseExtension extension = new LeaseExtension(TIMES, 0, stored::add);
    private final VoterPromises voter = new VoterPromises(extension, 0, Map.of());

    @Test
    void leaseStartsAtSendTimeOfHeartbeatConfirmedByMajority() {
        lease.recordHeartbeat(1, at(50), 0);
        lease.confirm(1, V1, 0);
        lease.confirm(1, V1, 0);
        assertEquals(Long.MIN_VALUE, lease.untilNs(at(900)), "one voter is no majority");
        lease.confirm(1, V3, 0);
        assertEquals(1050, lease.untilNs(at(900)));
        assertEquals(Long.MIN_VALUE, lease.untilNs(at(1050)));
    }

    @Test
    void doesNotCombineConfirmationsOfDifferentHeartbeats() {
        lease.recordHeartbeat(1, at(0), 0);
        lease.recordHeartbeat(2, at(100), 0);
        lease.confirm(1, V1, 0);
        lease.confirm(2, V2, 0);
        assertEquals(Long.MIN_VALUE, lease.untilNs(at(200)));
    }

    @Test
    void oldHeartbeatDoesNotShortenLease() {
        lease.recordHeartbeat(1, at(0), 0);
        lease.recordHeartbeat(2, at(100), 0);
        confirm(2);
        confirm(1);
        assertEquals(1100, lease.untilNs(at(200)));
    }

    @Test
    void onlyCurrentVoterSetRenewsLease() {
        lease.recordHeartbeat(1, at(0), 0);
        confirm(1);
        lease.recordHeartbeat(2, at(100), 0);
        lease.confirm(2, V1, 0);
        lease.changeVoters(Set.of(V1, V2));
        lease.confirm(2, V2, 0);
        assertEquals(1000, lease.untilNs(at(200)), "as before");
        lease.recordHeartbeat(3, at(200), 0);
        lease.confirm(3, V1, 0);
        lease.confirm(3, V3, 0);
        assertEquals(1000, lease.untilNs(at(300)), "v3 votes no longer");
        lease.confirm(3, V2, 0);
        assertEquals(1200, lease.untilNs(at(300)));
    }

    @Test
    void endsWhenTheMachineWasSuspended() {
        lease.recordHeartbeat(1, at(0), 0);
        confirm(1);
        assertEquals(1000, lease.untilNs(new Moment(500, 590)));
        assertEquals(Long.MIN_VALUE, lease.untilNs(new Moment(500, 700)));
        assertEquals(Long.MIN_VALUE, lease.untilNs(new Moment(950, 1000)));
    }

    @Test
    void heartbeatSentBeforeClockJumpGrantsNoLease() {
        lease.recordHeartbeat(1, at(0), 0);
        lease.recordHeartbeat(2, new Moment(100, 5100), 0);
        confirm(1);
        assertEquals(Long.MIN_VALUE, lease.untilNs(new Moment(100, 5100)));
        confirm(2);
        assertEquals(1100, lease.untilNs(new Moment(200, 5200)));
    }

    @Test
    void aVoterKeepsItsPromiseForLeaseAndMargin() {
        assertTrue(voter.confirmHeartbeat(group.group(), A, group.group().term(), 5000));
        assertFalse(voter.hasExpired(GROUP, 6099));
        assertFalse(voter.agree(group.group(), group.group().version(), 6099));
        assertTrue(voter.hasExpired(GROUP, 6100));
        assertTrue(voter.agree(group.group(), group.group().version(), 6100));
    }

    @Test
    void newMasterGetsPromiseBeforeFirstHeartbeat() {
        assertTrue(voter.hasExpired(GROUP, 5000));
        voter.onMasterElected(GROUP, 5000);
        assertFalse(voter.agree(group.group(), group.group().version(), 6099));
        assertTrue(voter.hasExpired(GROUP, 6100));
        assertTrue(voter.confirmHeartbeat(group.group(), A, group.group().term(), 6000));
        voter.onMasterElected(GROUP, 5500);
        assertFalse(voter.hasExpired(GROUP, 7099), "no promise is shortened");
    }

    @Test
    void restartedVoterRefusesElectionsUntilPromisesExpire() {
        VoterPromises restarted = new VoterPromises(extension, 700, Map.of());
        assertFalse(restarted.hasExpired(GROUP, 1799));
        assertTrue(restarted.hasExpired(GROUP, 1800));
    }

    @Test
    void voterConfirmsNoHeartbeatAfterAgreeingToElection() {
        long version = group.group().version();
        assertTrue(voter.agree(group.group(), version, 2000));
        assertFalse(voter.confirmHeartbeat(group.group(), A, group.group().term(), 2001));
        VoterPromises restarted = new VoterPromises(extension, 3000, voter.agreed());
        assertFalse(restarted.confirmHeartbeat(group.group(), A, group.group().term(), 3001));
        group.apply(new GroupCommand.Reaffirm(GROUP, version));
        assertTrue(restarted.confirmHeartbeat(group.group(), A, group.group().term(), 3002));
    }

    @Test
    void voterAgreesOnlyAtItsCurrentGroupVersion() {
        assertFalse(voter.agree(group.group(), group.group().version() + 1, 2000));
        assertFalse(voter.agree(group.group(), group.group().version() - 1, 2000));
    }

    @Test
    void aVoterConfirmsOnlyTheMasterOfTheTerm() {
        assertFalse(voter.confirmHeartbeat(group.group(), B, group.group().term(), 0));
        assertTrue(
                voter.confirmHeartbeat(group.group(), B, group.group().term().next(), 0),
                "this voter has not applied the election yet");
        group.elect(C);
        assertFalse(
                voter.confirmHeartbeat(group.group(), A, GroupFixture.running().group().term(), 0));
        assertTrue(voter.confirmHeartbeat(group.group(), C, group.group().term(), 0));
    }

    @Test
    void leaseLastsAsLongAsTheShortestPromiseOfItsMajority() {
        lease.recordHeartbeat(1, at(0), 0);
        lease.confirm(1, V1, 2000);
        lease.confirm(1, V2, 9000);
        assertEquals(3000, lease.untilNs(at(2999)));
    }

    @Test
    void longerPromiseOutlivesAShorterSetting() {
        extension.update(9000, 20_000);
        assertTrue(voter.confirmHeartbeat(group.group(), A, group.group().term(), 20_000));
        extension.update(0, 20_000);
        assertTrue(voter.confirmHeartbeat(group.group(), A, group.group().term(), 20_100));

        extension.update(0, 30_999);
        assertFalse(voter.hasExpired(GROUP, 30_999));
        assertEquals(List.of(9000L), stored);
        extension.update(0, 31_000);
        assertTrue(voter.hasExpired(GROUP, 31_000));
        assertEquals(List.of(9000L, 0L), stored);
    }

    @Test
    void extensionIsNotPromisedUnlessItIsStored() {
        LeaseExtension failing =
                new LeaseExtension(
                        TIMES,
                        0,
                        _ -> {
                            throw new IllegalStateException("disk full");
                        });
        assertThrows(IllegalStateException.class, () -> failing.update(9000, 0));
        assertEquals(0, failing.currentNs());
    }

    private static Moment at(long ns) {
        return new Moment(ns, ns);
    }

    private void confirm(long heartbeat) {
        lease.confirm(heartbeat, V1, 0);
        lease.confirm(heartbeat, V2, 0);
    }
}
