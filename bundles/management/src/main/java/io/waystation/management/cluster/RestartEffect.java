package io.waystation.management.cluster;

import io.waystation.management.connect.BrokerGroup;
import io.waystation.management.connect.Replica;

import java.util.Comparator;
import java.util.List;

/**
 * What the restart of a node means for a broker group of which it has a replica.
 *
 * @param next node that becomes master instead of it; empty: it is not master, or nobody can
 */
public record RestartEffect(String group, Outcome outcome, String next) {

    /** What the group does meanwhile. */
    public enum Outcome {
        /** Its master hands over. */
        HANDS_OVER,
        /** Its master is another, and has enough replicas. */
        GOES_ON,
        /** It can be read, and takes no messages: too few other replicas are in sync. */
        TAKES_NOTHING,
        /** Nothing: no other node that answers has all of it. */
        IS_AWAY
    }

    private static final String SYNC = "sync";

    /**
     * @param groups all of the cluster
     */
    public static List<RestartEffect> of(List<BrokerGroup> groups, String node) {
        return groups.stream()
                .filter(group -> group.members().contains(node))
                .map(group -> of(group, node))
                .toList();
    }

    private static RestartEffect of(BrokerGroup group, String node) {
        List<Replica> others =
                group.replicas().stream()
                        .filter(replica -> !replica.node().equals(node))
                        .filter(replica -> replica.inSync() && !replica.inDoubt())
                        .filter(replica -> replica.state() != Replica.State.SILENT)
                        .sorted(Comparator.comparing(Replica::electable).reversed())
                        .toList();
        if (others.isEmpty()) {
            return new RestartEffect(group.name(), Outcome.IS_AWAY, "");
        }
        boolean isMaster = group.master().equals(node);
        String next = isMaster ? others.getFirst().node() : "";
        if (others.size() < needed(group)) {
            return new RestartEffect(group.name(), Outcome.TAKES_NOTHING, next);
        }
        return new RestartEffect(
                group.name(), isMaster ? Outcome.HANDS_OVER : Outcome.GOES_ON, next);
    }

    /** Replicas in sync with which the group takes messages. */
    private static int needed(BrokerGroup group) {
        if (group.knowledge() == BrokerGroup.Knowledge.SELF_ELECTED) {
            return group.members().size() / 2 + 1;
        }
        return group.strategy().equals(SYNC) ? group.minInSync() : 1;
    }
}
