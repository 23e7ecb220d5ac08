package io.waystation.replication.masterslave;

import io.waystation.spi.NodeId;
import io.waystation.spi.mastership.GroupDecision;
import io.waystation.spi.mastership.Mastership;

import org.jspecify.annotations.Nullable;

import java.util.Set;
import java.util.TreeSet;

/**
 * The master's view of the in-sync set. While a change is in flight, an election could use either
 * the old or the new set, so a commit requires the members of both.
 */
final class InSyncSet {
    private final Mastership mastership;
    private GroupDecision confirmed;
    private @Nullable Set<NodeId> proposed;

    InSyncSet(Mastership mastership, GroupDecision confirmed) {
        this.mastership = mastership;
        this.confirmed = confirmed;
    }

    GroupDecision confirmed() {
        return confirmed;
    }

    boolean contains(NodeId node) {
        return confirmed.inSync().contains(node);
    }

    /** Returns the replicas that must have a frame before it commits. */
    Set<NodeId> requiredForCommit() {
        if (proposed == null) {
            return confirmed.inSync();
        }
        Set<NodeId> union = new TreeSet<>(confirmed.inSync());
        union.addAll(proposed);
        return union;
    }

    /**
     * Returns the proposed in-sync set, or the set that the controller has confirmed if no change
     * is in flight.
     */
    Set<NodeId> next() {
        return proposed == null ? confirmed.inSync() : proposed;
    }

    boolean isChanging() {
        return proposed != null;
    }

    void propose(Set<NodeId> next) {
        proposed = next;
        sendProposal();
    }

    /**
     * Sends the pending proposal for a new in-sync set, if any, to the controller. This method is
     * called repeatedly until the controller decides.
     */
    void sendProposal() {
        if (proposed != null) {
            mastership.alterInSync(confirmed, proposed);
        }
    }

    /**
     * Applies a controller decision, which ends the pending proposal whether or not it was
     * accepted.
     */
    void confirm(GroupDecision decision) {
        confirmed = decision;
        proposed = null;
    }
}
