package io.waystation.controller.lease;

import io.waystation.controller.GroupRecord;
import io.waystation.spi.GroupName;
import io.waystation.spi.NodeId;
import io.waystation.spi.Term;

import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;

/**
 * The voter's side of master leases. By confirming a heartbeat, the voter promises to refuse
 * elections in that group for {@link LeaseTimes#promiseNs}. Once it has agreed to an election, it
 * confirms no more heartbeats at that group version.
 *
 * <p>Agreements are durable, but promises are not. A restarted voter therefore refuses all
 * elections until any earlier promise must have expired.
 *
 * <p>Not thread-safe. All times come from the voter's {@link RunningClock}.
 */
public final class VoterPromises {
    private final LeaseExtension extension;
    private final long startedNs;
    private final Map<GroupName, Long> untilNs = new HashMap<>();
    private final Map<GroupName, Long> agreed;

    /**
     * Creates the lease promise state of a voter that has just started.
     *
     * @param startedNs when the voter started
     * @param agreed for each group, the group version at which this voter has agreed to an
     *     election, as stored before the restart
     */
    public VoterPromises(LeaseExtension extension, long startedNs, Map<GroupName, Long> agreed) {
        this.extension = extension;
        this.startedNs = startedNs;
        this.agreed = new TreeMap<>(agreed);
    }

    /**
     * Confirms a master's heartbeat if possible, and renews the lease promise.
     *
     * @param group the group as this voter has applied it
     * @param term the master's term, which may be newer than the term in {@code group}
     * @return whether the heartbeat is confirmed and the promise was renewed
     */
    public boolean confirmHeartbeat(GroupRecord group, NodeId master, Term term, long nowNs) {
        int order = term.compareTo(group.term());
        boolean isCurrentMaster = order == 0 && master.equals(group.master());
        if (!(isCurrentMaster || order > 0) || hasAgreed(group)) {
            return false;
        }
        promise(group.group(), nowNs);
        return true;
    }

    /**
     * Makes this voter refuse elections in the group for the duration of a lease promise. This
     * keeps a newly elected master from being replaced before its first heartbeat can arrive.
     */
    public void onMasterElected(GroupName group, long nowNs) {
        promise(group, nowNs);
    }

    private void promise(GroupName group, long nowNs) {
        untilNs.merge(group, nowNs + extension.promiseNs(), Math::max);
    }

    /**
     * Returns whether all lease promises for a group have expired, so that an election is allowed.
     */
    public boolean hasExpired(GroupName group, long nowNs) {
        return nowNs - startedNs >= extension.longestPromiseNs()
                && nowNs - untilNs.getOrDefault(group, startedNs) >= 0;
    }

    /**
     * Handles the leader's request to agree to an election at a group version.
     *
     * @return whether this voter agrees; if so, {@link #agreed} must be durable before the response
     *     is sent
     */
    public boolean agree(GroupRecord group, long version, long nowNs) {
        boolean agrees = version == group.version() && hasExpired(group.group(), nowNs);
        if (agrees) {
            agreed.put(group.group(), version);
        }
        return agrees;
    }

    /** Returns, for each group, the last version at which this voter agreed to an election. */
    public Map<GroupName, Long> agreed() {
        return Collections.unmodifiableMap(agreed);
    }

    private boolean hasAgreed(GroupRecord group) {
        return agreed.getOrDefault(group.group(), 0L) >= group.version();
    }
}
