package io.waystation.controller.protocol;

import io.waystation.raft.RaftMembers;
import io.waystation.spi.NodeId;

import org.jspecify.annotations.Nullable;

import java.util.Set;

/** The leader's access to the membership of the controller's Raft group. Non-blocking. */
public interface Membership {

    /**
     * Returns the current members, or null while a change is in progress or this voter is not the
     * leader.
     */
    @Nullable RaftMembers members();

    /**
     * Returns the nodes whose Raft members have caught up with the recently committed entries,
     * including the leader.
     */
    Set<NodeId> upToDate();

    /**
     * Requests one membership change: adding or removing a member, or promoting a learner to a
     * voter.
     */
    void change(RaftMembers members);

    /** Transfers the leadership to another voter, if possible. */
    void handOver();
}
