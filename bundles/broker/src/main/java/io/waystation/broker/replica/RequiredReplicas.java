package io.waystation.broker.replica;

import io.waystation.broker.group.health.DiskUsage;
import io.waystation.internal.replication.ZonePolicy;
import io.waystation.spi.NodeId;

import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Chooses the slaves whose disks a commit needs. Any other slave that fills up falls behind and
 * leaves the in-sync set, so its disk must cause neither deletions nor refusals. Immutable.
 *
 * @param replicasMin the number of replicas that must store a message, including the master
 */
record RequiredReplicas(NodeId master, int replicasMin, ZonePolicy zones) {

    /**
     * Returns the in-sync slaves that remain after giving up the fullest ones as far as possible.
     */
    Map<NodeId, DiskUsage> among(Map<NodeId, DiskUsage> slaves) {
        Map<NodeId, DiskUsage> required = new HashMap<>(slaves);
        List<NodeId> fullestFirst =
                slaves.entrySet().stream()
                        .sorted(
                                Map.Entry.<NodeId, DiskUsage>comparingByValue(
                                                Comparator.comparingLong(DiskUsage::roomBytes))
                                        .thenComparing(Map.Entry.comparingByKey()))
                        .map(Map.Entry::getKey)
                        .toList();
        for (NodeId slave : fullestFirst) {
            Set<NodeId> others = new HashSet<>(required.keySet());
            others.remove(slave);
            others.add(master);
            if (others.size() >= replicasMin && zones.isMetBy(others)) {
                required.remove(slave);
            }
        }
        return required;
    }
}
