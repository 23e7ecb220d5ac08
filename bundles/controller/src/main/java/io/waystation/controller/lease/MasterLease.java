package io.waystation.controller.lease;

import io.waystation.controller.VoterSet;
import io.waystation.spi.NodeId;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.Set;

/**
 * A master's lease in one term. It runs from the send time of the latest heartbeat that a majority
 * of the voters has confirmed, for the shortest duration that one of them has promised. It is
 * measured with two clocks, one of which keeps running while the machine is suspended. The lease
 * ends when it expires on either clock, or when the clocks drift apart.
 *
 * <p>Not thread-safe.
 */
public final class MasterLease {
    private static final int HEARTBEATS_MAX = 64;

    private final LeaseTimes times;
    private Set<NodeId> voters;
    private final Deque<Heartbeat> pendingHeartbeats = new ArrayDeque<>();
    private Moment renewedAt = new Moment(0, 0);
    private long durationNs;
    private boolean isGranted;
    private long limit;

    /**
     * A reading of both clocks.
     *
     * @param monotonicNs the clock that stops while the machine is suspended
     * @param bootNs the clock that keeps running during suspension
     */
    public record Moment(long monotonicNs, long bootNs) {
        /** Returns how far the two clocks have drifted apart since an earlier reading. */
        long driftFromNs(Moment earlier) {
            return Math.abs(bootNs - earlier.bootNs - (monotonicNs - earlier.monotonicNs));
        }
    }

    private static final class Heartbeat {
        final long number;
        final Moment sent;
        final long limit;
        final Set<NodeId> confirmed = new HashSet<>();
        long extensionNs = Long.MAX_VALUE;

        Heartbeat(long number, Moment sent, long limit) {
            this.number = number;
            this.sent = sent;
            this.limit = limit;
        }
    }

    /**
     * Creates a lease that has not been granted yet.
     *
     * @param voters the voters whose confirmations count
     */
    public MasterLease(LeaseTimes times, Set<NodeId> voters) {
        this.times = times;
        this.voters = Set.copyOf(voters);
    }

    /**
     * Switches to a new voter set. The current lease remains valid, but only heartbeats sent after
     * this call can renew it.
     */
    public void changeVoters(Set<NodeId> newVoters) {
        voters = Set.copyOf(newVoters);
        pendingHeartbeats.clear();
    }

    /**
     * Records a heartbeat that is about to be sent to every voter.
     *
     * @param number the sequence number, higher than all earlier ones
     * @param requestedLimit the {@link #limit} that the heartbeat requests
     */
    public void recordHeartbeat(long number, Moment now, long requestedLimit) {
        Heartbeat last = pendingHeartbeats.peekLast();
        if (last != null && now.driftFromNs(last.sent) > times.marginNs()) {
            pendingHeartbeats.clear();
            isGranted = false;
        }
        pendingHeartbeats.addLast(new Heartbeat(number, now, requestedLimit));
        if (pendingHeartbeats.size() > HEARTBEATS_MAX) {
            pendingHeartbeats.removeFirst();
        }
    }

    /**
     * Records a voter's confirmation of a heartbeat, and renews the lease once a majority has
     * confirmed it.
     *
     * @param extensionNs the extension of the lease that this voter has promised
     */
    public void confirm(long number, NodeId voter, long extensionNs) {
        for (Heartbeat heartbeat : pendingHeartbeats) {
            if (heartbeat.number == number && voters.contains(voter)) {
                heartbeat.confirmed.add(voter);
                heartbeat.extensionNs = Math.min(heartbeat.extensionNs, extensionNs);
                if (heartbeat.confirmed.size() >= VoterSet.majority(voters.size())) {
                    renewedAt = heartbeat.sent;
                    durationNs = times.leaseNs() + heartbeat.extensionNs;
                    isGranted = true;
                    limit = Math.max(limit, heartbeat.limit);
                    pendingHeartbeats.removeIf(earlier -> earlier.number <= number);
                }
                return;
            }
        }
    }

    /**
     * Returns the log position up to which the master may acknowledge unreplicated writes. A
     * majority of the voters has received this limit, so they can estimate the loss if the master
     * fails.
     */
    public long limit() {
        return limit;
    }

    /**
     * Returns the lease's expiry in monotonic nanoseconds, or {@link Long#MIN_VALUE} if no lease is
     * held.
     */
    public long untilNs(Moment now) {
        boolean isHeld =
                isGranted
                        && now.bootNs() - renewedAt.bootNs() < durationNs
                        && now.driftFromNs(renewedAt) <= times.marginNs();
        return isHeld ? renewedAt.monotonicNs() + durationNs : Long.MIN_VALUE;
    }
}
