package io.waystation.management.recovery.backup.cluster;

import io.waystation.internal.store.GroupBackups;
import io.waystation.management.core.connect.BrokerGroup;
import io.waystation.management.core.connect.BrokerGroup.Knowledge;
import io.waystation.management.core.connect.GroupReader;
import io.waystation.management.core.connect.Replica;
import io.waystation.management.core.state.LocalBroker;

import java.util.List;

/** Finds the groups that a standalone node backs up. Thread-safe; blocks. */
public record StandaloneGroups(GroupReader reader, LocalBroker broker, String node) {
    /** Returns the node's groups, including one that has no route, such as a mirror. */
    public List<BrokerGroup> read() {
        // The name servers can also list the groups of other nodes.
        List<BrokerGroup> routed =
                reader.read().groups().stream()
                        .filter(group -> group.members().contains(node))
                        .toList();
        if (!routed.isEmpty()) {
            return routed;
        }
        return broker.service(GroupBackups.class).strategies().entrySet().stream()
                .map(group -> unrouted(group.getKey().value(), group.getValue()))
                .toList();
    }

    private BrokerGroup unrouted(String name, String strategy) {
        Replica replica =
                new Replica(
                        node, "", "", Replica.State.SILENT, true, true, false, false, -1, -1, -1);
        return new BrokerGroup(
                name,
                strategy,
                "",
                "",
                List.of(node),
                List.of(node),
                1,
                Knowledge.ALONE,
                List.of(replica));
    }
}
