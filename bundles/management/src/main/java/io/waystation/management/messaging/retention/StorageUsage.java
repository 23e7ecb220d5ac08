package io.waystation.management.messaging.retention;

import io.waystation.internal.status.StorageStatus;
import io.waystation.management.Default;
import io.waystation.management.Endpoint;
import io.waystation.management.cluster.BrokerGroups;
import io.waystation.management.core.connect.Cluster;
import io.waystation.management.monitoring.storage.StorageReader;
import io.waystation.management.monitoring.storage.StorageReport;

/** Shows an operator the use of the cluster's storage. Thread-safe. */
public final class StorageUsage {
    private final BrokerGroups groups;
    private final StorageReader reader;

    public StorageUsage(BrokerGroups groups, Cluster cluster) {
        this.groups = groups;
        this.reader = new StorageReader(cluster);
    }

    /**
     * Measures all broker groups. Listing them checks the operator's role.
     *
     * @param name text that the names of the listed topics and destinations must contain
     */
    @Endpoint(
            route = "GET /storage",
            action = "SEE_BROKER_GROUPS",
            summary =
                    "Returns the bytes of topics and JMS destinations, and the time until disks are"
                            + " full")
    public StorageReport report(@Default("") String name) {
        return reader.read(groups.list(), _ -> true, name, StorageStatus.HOLDINGS_MAX);
    }
}
