package io.waystation.controller.protocol;

import io.waystation.controller.Election;
import io.waystation.controller.Election.Times;
import io.waystation.controller.Election.Votes;
import io.waystation.controller.GroupRecord;
import io.waystation.controller.RecordElection;
import io.waystation.controller.VoterSet;
import io.waystation.spi.GroupName;

import org.jspecify.annotations.Nullable;

import java.util.HashMap;
import java.util.Map;
import java.util.function.LongSupplier;

/**
 * Collects the timestamps of master changes that a voter observes, for the groups' election
 * history. Not thread-safe.
 */
final class ElectionObserver {
    private final LongSupplier wallMs;
    private final Map<GroupName, Long> lastHeartbeatMs = new HashMap<>();
    private final Map<GroupName, MastershipEnd> ends = new HashMap<>();

    /**
     * Records when a master was lost or began its hand-over, and when that was detected.
     *
     * @param version the group version at that time
     */
    private record MastershipEnd(long version, long lostMs, long noticedMs) {}

    ElectionObserver(LongSupplier wallMs) {
        this.wallMs = wallMs;
    }

    /** Records the time of a master's heartbeat. */
    void onHeartbeat(GroupName group) {
        lastHeartbeatMs.put(group, wallMs.getAsLong());
    }

    /**
     * Records the time at which a master requested a hand-over. A retry of the request does not
     * change the recorded time.
     */
    void onHandOverRequested(GroupName group, long version) {
        long now = wallMs.getAsLong();
        recordEnd(group, new MastershipEnd(version, now, now));
    }

    /** Records that a majority of the voters no longer receives the master's heartbeats. */
    void onMasterLost(GroupName group, long version) {
        long now = wallMs.getAsLong();
        recordEnd(group, new MastershipEnd(version, lastHeartbeatMs.getOrDefault(group, 0L), now));
    }

    private void recordEnd(GroupName group, MastershipEnd end) {
        MastershipEnd known = ends.get(group);
        if (known == null || known.version != end.version) {
            ends.put(group, end);
        }
    }

    /**
     * Returns the command that adds a completed election to the history.
     *
     * @param before the group before the election, or null if the group is new
     * @param agreed the number of voters that agreed to the election
     */
    RecordElection onElected(
            @Nullable GroupRecord before, GroupRecord now, int agreed, int voters) {
        MastershipEnd end = ends.remove(now.group());
        long electedMs = wallMs.getAsLong();
        return new RecordElection(
                now.group(),
                Election.observed(
                        now.term(),
                        end != null && before != null && end.version == before.version()
                                ? new Times(end.lostMs, end.noticedMs, electedMs, 0)
                                : new Times(0, 0, electedMs, 0),
                        agreed >= VoterSet.majority(voters)
                                ? new Votes(agreed, voters)
                                : Votes.NONE));
    }
}
