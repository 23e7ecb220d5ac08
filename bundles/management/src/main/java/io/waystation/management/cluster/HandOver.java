package io.waystation.management.cluster;

import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;
import io.waystation.management.connect.BrokerGroup;
import io.waystation.management.connect.Replica;

/**
 * A planned change of a group's master.
 *
 * @param from the current master's node; empty if the group has no master
 * @param to the node that is to become master
 * @param obstacle the failed precondition, in human-readable form; empty if the handover is
 *     possible
 */
public record HandOver(String group, String from, String to, String obstacle) {

    public static HandOver of(BrokerGroup group, String to) {
        return new HandOver(group.name(), group.master(), to, obstacle(group, to));
    }

    private static String obstacle(BrokerGroup group, String to) {
        String name = to + " cannot become master of " + group.name() + ": ";
        Replica replica =
                group.replicas().stream()
                        .filter(each -> each.node().equals(to))
                        .findFirst()
                        .orElse(null);
        if (replica == null) {
            return name
                    + "it has no replica; the replicas are on "
                    + String.join(", ", group.members());
        }
        if (group.knowledge() == BrokerGroup.Knowledge.ALONE) {
            return name + "no controller manages this group";
        }
        if (group.master().equals(to)) {
            return to + " is master of " + group.name() + " already";
        }
        if (group.master().isEmpty()) {
            return name + "the group has no master; an election is in progress";
        }
        if (replica.drained() && !replica.electable()) {
            return name + "its node is drained";
        }
        if (!replica.electable() && replica.inSync() && !replica.inDoubt()) {
            return name + "it is not electable; check its client port and its alarms";
        }
        if (!replica.electable()) {
            return name
                    + "it is not in sync; the in-sync replicas are "
                    + String.join(", ", group.inSync());
        }
        return replica.state() == Replica.State.SILENT ? name + "it does not respond" : "";
    }

    public boolean isPossible() {
        return obstacle.isEmpty();
    }

    /**
     * Checks that the handover is possible.
     *
     * @throws ManagementException INVALID with the failed precondition
     */
    public void check() {
        if (!isPossible()) {
            throw new ManagementException(Reason.INVALID, obstacle);
        }
    }
}
