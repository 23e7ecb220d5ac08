package io.waystation.broker.group.lifecycle;

import io.waystation.spi.NodeId;
import io.waystation.spi.Term;
import io.waystation.spi.WaystationException;

/**
 * Receives changes of this replica's role. Called on the group's executor; implementations must not
 * block or throw.
 */
public interface RoleListener {
    /** Called when this node becomes master and starts accepting commands. */
    void onMaster(Term term);

    /** Called when this node stops being master. */
    void onNotMaster();

    /**
     * Called when this node's replica follows a master or waits for an election.
     *
     * @param term the term of the master that it follows, or the last known term
     */
    default void onSlave(Term term) {
        // Only hosts that notify clients need this event.
    }

    /**
     * Called when this site's disaster-recovery role or the primary site's address has changed.
     * Also called when this node has become master at a site that may not write.
     */
    default void onSiteChange() {
        // Only hosts that publish routes need this event.
    }

    /**
     * Called when this replica cannot follow its master and its data must be replaced by a copy
     * from another node. The call is repeated while the condition holds.
     */
    default void onRebuild(NodeId from) {
        // A standalone host can ignore this event.
    }

    /** Called when the group has failed on this node and has stopped permanently. */
    void onFailure(WaystationException cause);
}
