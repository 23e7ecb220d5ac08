package io.waystation.management.recovery.transfer;

import io.waystation.controller.Configuration;
import io.waystation.controller.PortAllocator;
import io.waystation.controller.TopologyChange;
import io.waystation.controller.options.ConfigurationCatalogue;
import io.waystation.internal.store.RestoredGroup;
import io.waystation.internal.topology.GroupDefinition;
import io.waystation.internal.topology.Topology;
import io.waystation.management.core.state.Controller;
import io.waystation.spi.NodeId;
import io.waystation.spi.cluster.ClusterFeatures;
import io.waystation.spi.replication.GroupOptions;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Backs up the definitions of the broker groups that were created at run time, and re-creates those
 * groups after a restore. Thread-safe; calls block.
 */
record GroupRestore(Controller controller, ClusterFeatures features) {
    /**
     * Returns the members of each broker group, encoded as entries of the configuration document.
     */
    static Map<String, String> members(Topology topology) {
        Map<String, String> members = new TreeMap<>();
        topology.groups()
                .values()
                .forEach(group ->
                        members.put(
                                Configuration.key(group.name(), Configuration.MEMBERS),
                                group.members().stream()
                                        .map(NodeId::value)
                                        .collect(Collectors.joining("+"))));
        return members;
    }

    /**
     * Creates restored groups. Idempotent. Returns false if the topology is not ready for them yet.
     */
    boolean create(List<RestoredGroup> groups) {
        for (RestoredGroup group : groups) {
            Topology topology = controller.view().map(view -> view.state().topology()).orElse(null);
            // Wait until the groups defined in the node settings exist, so that a restored group is
            // not chosen to store the JMS data. Also wait until all member nodes of the restored
            // group have registered.
            if (topology == null
                    || topology.jmsHome() == null
                    || !topology.nodes().keySet().containsAll(group.members())) {
                return false;
            }
            if (!topology.groups().containsKey(group.name())
                    && !topology.deletedGroups().contains(group.name())) {
                create(group, topology);
            }
        }

        return true;
    }

    private void create(RestoredGroup group, Topology topology) {
        GroupDefinition definition =
                new GroupDefinition(
                        group.name(),
                        group.members(),
                        group.strategy(),
                        PortAllocator.allocate(topology, group.name()),
                        GroupDefinition.Origin.CREATED,
                        false);
        controller.changeTopology(
                "restore",
                new TopologyChange.CreateGroup(
                        definition,
                        Map.of(
                                GroupOptions.MIN_IN_SYNC,
                                ConfigurationCatalogue.initialMinInSync(
                                        group.members().size(), features))));
    }
}
