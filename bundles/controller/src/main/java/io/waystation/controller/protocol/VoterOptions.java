package io.waystation.controller.protocol;

import io.waystation.controller.lease.LeaseTimes;
import io.waystation.raft.RaftTimes;
import io.waystation.spi.GroupName;
import io.waystation.spi.NodeId;

import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * The options of a voter, which must be the same on all voters of a cluster.
 *
 * @param voters the initial voters; once the controller exists, its state determines the voters
 * @param groups the groups to create, each with its initial members, preferred master first
 * @param recoveryWaitNs see {@link io.waystation.controller.election.RecoveryWait}
 */
public record VoterOptions(
        List<NodeId> voters,
        LeaseTimes times,
        Map<GroupName, List<NodeId>> groups,
        long recoveryWaitNs) {

    /** The interval of the controller leader's periodic work. */
    public static final long TICK_NS = 20_000_000;

    public VoterOptions {
        voters = List.copyOf(voters);
        groups = Map.copyOf(groups);
    }

    /** Creates options with the default of {@code controller.recoveryWaitMs}. */
    public VoterOptions(
            List<NodeId> voters, LeaseTimes times, Map<GroupName, List<NodeId>> groups) {
        this(voters, times, groups, TimeUnit.MILLISECONDS.toNanos(RaftTimes.RECOVERY_WAIT_MS));
    }
}
