package io.waystation.replication.masterslave;

import io.waystation.spi.NodeId;
import io.waystation.spi.mastership.GroupDecision;
import io.waystation.spi.mastership.Mastership;

import org.jspecify.annotations.Nullable;

import java.util.Set;
import java.util.TreeSet;

/**
 * The in-sync set as its master knows it. While a change is under way nobody knows which of the two
 * sets an election would go by: what commits has to be on both.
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

    /** Who has to have what commits. */
    Set<NodeId> needed() {
        if (proposed == null) {
            return confirmed.inSync();
        }
        Set<NodeId> union = new TreeSet<>(confirmed.inSync());
        union.addAll(proposed);
        return union;
    }

    /** Returns the proposed set, or the confirmed one if no change is in flight. */
    Set<NodeId> next() {
        return proposed == null ? confirmed.inSync() : proposed;
    }

    boolean isChanging() {
        return proposed != null;
    }

    void propose(Set<NodeId> next) {
        proposed = next;
        ask();
    }

    /** Asks again for what is under way. */
    void ask() {
        if (proposed != null) {
            mastership.alterInSync(confirmed, proposed);
        }
    }

    /** The controller has decided, for the proposed set or something else. */
    void confirm(GroupDecision decision) {
        confirmed = decision;
        proposed = null;
    }
}
