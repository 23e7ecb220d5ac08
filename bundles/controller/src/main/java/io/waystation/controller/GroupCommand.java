package io.waystation.controller;

import io.waystation.internal.mastership.ReplicaReport;
import io.waystation.spi.GroupName;
import io.waystation.spi.NodeId;
import io.waystation.spi.Term;
import io.waystation.spi.mastership.LogEnd;
import io.waystation.spi.mastership.NextEra;

import java.util.List;
import java.util.Map;
import java.util.Set;

/** A controller command that concerns one broker group. */
public sealed interface GroupCommand extends ControllerCommand {

    GroupName group();

    /**
     * Creates a group or changes its members. The logs of a new group's replicas are unknown, so no
     * master is elected until all of them have registered. An existing group's master cannot be
     * removed; it must hand over first. For a group that elects its own master, the command only
     * records the members that the group has reported.
     *
     * @param members the members, preferred master first
     */
    record Configure(GroupName group, List<NodeId> members) implements GroupCommand {}

    /**
     * Registers a replica that has started.
     *
     * @param incarnation identifies this start of the replica; registering the same incarnation
     *     again has no effect
     */
    record Register(GroupName group, NodeId node, long incarnation, ReplicaReport report)
            implements GroupCommand {}

    /**
     * Changes the in-sync set at the master's request.
     *
     * @param expectedVersion the group version that the master has applied
     */
    record AlterInSync(
            GroupName group, NodeId master, Term term, long expectedVersion, Set<NodeId> inSync)
            implements GroupCommand {}

    /**
     * Elects a master. Only the controller leader proposes this command.
     *
     * @param expectedVersion the group version at which the voters agreed to the election
     * @param ends the log ends of the reachable replicas
     * @param isUnclean whether the candidate may lack committed entries; requires a preceding
     *     {@link PermitUnclean}
     */
    record Elect(
            GroupName group,
            long expectedVersion,
            NodeId candidate,
            Map<NodeId, LogEnd> ends,
            boolean isUnclean)
            implements GroupCommand {}

    /**
     * Increments the group version and changes nothing else. This cancels a pending master
     * election, because the voters' agreements apply only to the old version.
     */
    record Reaffirm(GroupName group, long expectedVersion) implements GroupCommand {}

    /**
     * Permits the election of a replica that may lack committed entries, if no other replica is
     * electable. The operator accepts the data loss. The permission expires with the next group
     * version.
     */
    record PermitUnclean(GroupName group, long expectedVersion, NodeId candidate)
            implements GroupCommand {}

    /** Raises the log position up to which the master may write; see {@link PositionLimits}. */
    record ExtendPositionLimit(GroupName group, long limit) implements GroupCommand {}

    /**
     * Transfers mastership to another replica. The master has already released its lease and does
     * not renew it at this group version.
     *
     * @param expectedVersion the group version that the master has applied
     * @param candidate the new master, which must be in sync
     * @param end the master's log end when it released its lease; the candidate must have
     *     replicated the log up to this end
     */
    record HandOver(
            GroupName group,
            NodeId master,
            Term term,
            long expectedVersion,
            NodeId candidate,
            LogEnd end)
            implements GroupCommand {}

    /**
     * Starts a new strategy epoch after the master has written the final frame of the current
     * strategy.
     *
     * @param expectedVersion the group version that the master has applied; 0 for a group that
     *     elects its own master
     */
    record ChangeStrategy(GroupName group, NodeId master, long expectedVersion, NextEra next)
            implements GroupCommand {}
}
