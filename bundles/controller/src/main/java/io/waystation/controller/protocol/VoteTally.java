package io.waystation.controller.protocol;

import io.waystation.controller.election.ElectionPlanner.Observation;
import io.waystation.controller.protocol.Message.GroupVote;
import io.waystation.spi.NodeId;
import io.waystation.spi.mastership.LogEnd;

import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/**
 * The votes that the controller leader has collected for one version of a group, and the timers
 * that pace its election. Not thread-safe.
 */
final class VoteTally {
    private static final long NEVER_NS = Long.MIN_VALUE / 2;

    private final long version;
    private final Set<NodeId> expired = new TreeSet<>();
    private final Set<NodeId> agreed = new TreeSet<>();
    private long submittedNs = NEVER_NS;
    private long requestedVersion;
    private long requestedNs = NEVER_NS;
    private long fallbackSinceNs = NEVER_NS;

    VoteTally(long version) {
        this.version = version;
    }

    long version() {
        return version;
    }

    /**
     * Records a voter's response. A lease promise can be renewed, but an agreement is never
     * withdrawn.
     */
    void addVote(NodeId voter, GroupVote vote) {
        if (vote.hasExpired()) {
            expired.add(voter);
        } else {
            expired.remove(voter);
        }
        if (vote.hasAgreed()) {
            agreed.add(voter);
        }
    }

    /** Returns the number of voters that have agreed to an election. */
    int agreedCount() {
        return agreed.size();
    }

    /** Returns whether no voter has reported an expired promise or agreed to an election. */
    boolean isEmpty() {
        return expired.isEmpty() && agreed.isEmpty();
    }

    boolean isAgreedByAny() {
        return !agreed.isEmpty();
    }

    Observation observation(Map<NodeId, LogEnd> ends) {
        return new Observation(expired, agreed, ends);
    }

    /**
     * Returns whether {@code pauseNs} has elapsed since the last proposal. If so, records the
     * current time as that of a new proposal.
     */
    boolean trySubmit(long nowNs, long pauseNs) {
        boolean isAllowed = nowNs - submittedNs > pauseNs;
        if (isAllowed) {
            submittedNs = nowNs;
        }
        return isAllowed;
    }

    /**
     * Returns whether the election has waited long enough to fall back to a replica on a node that
     * is drained or being removed. The first call starts the timer.
     */
    boolean isFallbackDue(long nowNs, long delayNs) {
        if (fallbackSinceNs == NEVER_NS) {
            fallbackSinceNs = nowNs;
        }
        return nowNs - fallbackSinceNs >= delayNs;
    }

    /**
     * Returns whether a vote request may be sent now, and if so records it as sent. An identical
     * request is repeated once in each period of {@code pauseNs}. The periods are the same for all
     * groups, so that their requests share one message.
     */
    boolean tryRequestVotes(long versionToEnd, long nowNs, long pauseNs) {
        boolean isAllowed =
                versionToEnd != requestedVersion
                        || Math.floorDiv(nowNs, pauseNs) != Math.floorDiv(requestedNs, pauseNs);
        if (isAllowed) {
            requestedVersion = versionToEnd;
            requestedNs = nowNs;
        }
        return isAllowed;
    }
}
