package io.waystation.management.recovery.restore;

import io.waystation.internal.store.BackupSettings;
import io.waystation.internal.topology.GroupDefinition;
import io.waystation.internal.topology.Topology;
import io.waystation.management.recovery.backup.repository.BackupTarget;
import io.waystation.management.recovery.transfer.NodeFiles;
import io.waystation.spi.GroupName;
import io.waystation.spi.NodeId;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * What one node stages. It contains secrets, and is encrypted between nodes.
 *
 * @param nodes all nodes that take part
 * @param promotionMin the lowest promotion number of the restored logs' terms
 * @param settings the key-values and configuration that the restored cluster imports
 * @param tls the TLS state to install; empty to keep the current one
 * @param files the {@link NodeFiles} to install
 * @param hasAttachments whether to restore the backup's plugins and audit log
 */
record StagingOrder(
        RestoreRecord restore,
        List<String> nodes,
        BackupTarget target,
        RestorePreview plan,
        List<String> deletedGroups,
        String jmsHome,
        int promotionMin,
        BackupSettings settings,
        String tls,
        Map<String, String> files,
        boolean hasAttachments) {
    /** Returns the topology of the restored cluster, which keeps the nodes of the current one. */
    Topology topology(Topology current) {
        Map<GroupName, GroupDefinition> groups = new TreeMap<>();
        for (RestorePreview.Group group : plan.groups()) {
            GroupName name = new GroupName(group.name());
            groups.put(
                    name,
                    new GroupDefinition(
                            name,
                            group.members().stream().map(NodeId::new).toList(),
                            group.strategy(),
                            group.portOffset(),
                            GroupDefinition.Origin.CREATED,
                            false));
        }
        // The revision must exceed any that the new controller reaches before it adopts this copy.
        return new Topology(
                current.revision() + 2L * nodes.size(),
                restore.id(),
                current.nodes(),
                Set.of(),
                current.removedNodes(),
                groups,
                deletedGroups.stream().map(GroupName::new).collect(Collectors.toSet()),
                new GroupName(jmsHome));
    }

    @Override
    public String toString() {
        return "StagingOrder " + restore.id();
    }
}
