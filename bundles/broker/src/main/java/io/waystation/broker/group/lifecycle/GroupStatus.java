package io.waystation.broker.group.lifecycle;

import io.waystation.spi.NodeId;
import io.waystation.spi.Term;

import org.jspecify.annotations.Nullable;

import java.util.Set;

/**
 * The status of a group on this node.
 *
 * @param term the term of the mastership that this node holds or follows, or the last known term
 * @param master the current master, or null if unknown
 * @param inSync the replicas that have every committed entry, as last reported to this replica
 * @param committedPosition the position up to which messages are readable on this node
 * @param appendedPosition the end of the log on this node
 * @param uncommittedBatches the number of batches that are proposed but not committed
 * @param waitingBytes the size of the sends that are queued but not written yet
 */
public record GroupStatus(
        Role role,
        Term term,
        @Nullable NodeId master,
        Set<NodeId> inSync,
        long committedPosition,
        long appendedPosition,
        int uncommittedBatches,
        long waitingBytes) {

    /** The role of this node in a group. */
    public enum Role {
        /** No replication strategy is attached. Committed messages remain readable. */
        IDLE,
        /** The replica follows a master or waits for an election. */
        SLAVE,
        /** The replica accepts commands. */
        MASTER,
        /** The master completes the commands in flight and accepts no new ones. */
        STOPPING,
        /** The group has stopped or failed on this node. This role is final. */
        STOPPED
    }
}
