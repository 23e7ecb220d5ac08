package io.waystation.management.cluster;

import io.waystation.controller.GroupRecord;
import io.waystation.controller.admin.ControllerView;
import io.waystation.internal.replication.ZonePolicy;
import io.waystation.management.core.connect.BrokerGroup;
import io.waystation.management.core.connect.GroupReader;
import io.waystation.management.core.connect.Replica;
import io.waystation.spi.GroupName;
import io.waystation.spi.NodeId;

import java.util.Comparator;
import java.util.List;
import java.util.Map;

/**
 * The effect of a node's restart on a broker group that has a replica there.
 *
 * @param next the node that takes over as master; empty if the restarting node is not the master or
 *     no replica can take over
 */
public record RestartEffect(String group, Outcome outcome, String next) {

    /** The group's availability during the restart. */
    public enum Outcome {
        /** The master hands over to another replica. */
        HANDS_OVER,
        /** The group is unaffected: its master is on another node and keeps enough replicas. */
        GOES_ON,
        /**
         * The group serves reads but rejects sends, because too few other replicas or zones are in
         * sync.
         */
        TAKES_NOTHING,
        /** The group is unavailable, because no other reachable replica is in sync. */
        IS_AWAY
    }

    private static final String SYNC = "sync";
    private static final String RAFT = "raft";

    /** Returns the effect of restarting the node on each broker group that has a replica there. */
    public static List<RestartEffect> of(GroupReader.Reading reading, String node) {
        return reading.groups().stream()
                .filter(group -> group.members().contains(node))
                .map(group -> of(group, zonePolicy(reading, group), node))
                .toList();
    }

    /**
     * Returns the effect of restarting the node on one broker group, taking the group's zone policy
     * into account.
     */
    public static RestartEffect of(BrokerGroup group, ZonePolicy zones, String node) {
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
        if (others.size() < needed(group)
                || zones.refuses(others.stream().map(Replica::node).map(NodeId::new).toList())) {
            return new RestartEffect(group.name(), Outcome.TAKES_NOTHING, next);
        }
        return new RestartEffect(
                group.name(), isMaster ? Outcome.HANDS_OVER : Outcome.GOES_ON, next);
    }

    private static ZonePolicy zonePolicy(GroupReader.Reading reading, BrokerGroup group) {
        ControllerView view = reading.view();
        GroupRecord record =
                view == null ? null : view.state().groups().get(new GroupName(group.name()));
        boolean countsZones = group.strategy().equals(SYNC) || group.strategy().equals(RAFT);
        return ZonePolicy.of(record != null && countsZones ? record.options() : Map.of());
    }

    /** Returns the number of in-sync replicas that the group needs to accept messages. */
    private static int needed(BrokerGroup group) {
        if (group.knowledge() == BrokerGroup.Knowledge.SELF_ELECTED) {
            return group.members().size() / 2 + 1;
        }
        return group.strategy().equals(SYNC) ? group.minInSync() : 1;
    }
}
