package io.waystation.replication.raft;

import io.waystation.spi.NodeId;

import java.util.Collection;
import java.util.Set;
import java.util.TreeSet;

/**
 * Decides how a replica without Raft state on its disk enters its group. If all other replicas are
 * also new, they create the group together. If any other has already voted, this replica may have
 * lost its disk, including its votes and acknowledged records. It then joins as a new member, so
 * that its old identity never counts towards a majority again.
 */
final class JoinProcedure {
    private final Set<NodeId> awaited;
    private boolean isGroupFormed;

    /** What the joining replica must do next. */
    enum Action {
        WAIT,
        FOUND_GROUP,
        JOIN
    }

    /**
     * Starts the procedure.
     *
     * @param others the other nodes that are expected to have a replica
     */
    JoinProcedure(Collection<NodeId> others) {
        awaited = new TreeSet<>(others);
    }

    void onMessage(NodeId from, JoinMessage.Kind kind) {
        switch (kind) {
            case QUERY, NOT_FORMED -> awaited.remove(from);
            case FORMED -> isGroupFormed = true;
            case ANNOUNCE_MEMBER -> {
                // An announcement does not prove that the group has been formed, because the sender
                // may be a founding member that has just started.
            }
        }
    }

    Action nextAction() {
        if (isGroupFormed) {
            return Action.JOIN;
        }
        return awaited.isEmpty() ? Action.FOUND_GROUP : Action.WAIT;
    }
}
