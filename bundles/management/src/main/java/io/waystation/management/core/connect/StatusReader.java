package io.waystation.management.core.connect;

import io.waystation.client.WaystationException;
import io.waystation.internal.call.None;
import io.waystation.internal.call.ReplicaCalls;
import io.waystation.internal.status.BrokerStatus;
import io.waystation.internal.status.ReplicaStatistics;
import io.waystation.management.core.connect.ClusterStatus.Group;
import io.waystation.wire.body.BrokerData;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.List;
import java.util.Map;

/** Lists the broker groups and fetches each master's status. Thread-safe. */
public final class StatusReader {

    private static final Logger LOG = LoggerFactory.getLogger(StatusReader.class);

    private StatusReader() {}

    public static ClusterStatus read(Cluster cluster) {
        List<Group> groups =
                Requests.map(
                                cluster.brokerGroups().routes().values(),
                                broker -> read(cluster, broker))
                        .stream()
                        .sorted((a, b) -> a.name().compareTo(b.name()))
                        .toList();
        return new ClusterStatus(cluster.nameServers(), groups);
    }

    /** Reads a group's status from its master, if it has one that responds. */
    private static Group read(Cluster cluster, BrokerData broker) {
        String master = broker.addresses().get(0L);
        if (master == null) {
            return group(broker, BrokerStatus.NONE, -1);
        }
        try {
            return group(broker, cluster.status(master), messageCount(cluster, master));
        } catch (WaystationException e) {
            LOG.debug("{} does not respond: {}", broker.brokerName(), e.toString());
            return group(broker, BrokerStatus.NONE, -1);
        }
    }

    private static long messageCount(Cluster cluster, String master) {
        try {
            return cluster.call(master, ReplicaCalls.MESSAGE_COUNT, None.NONE).messages();
        } catch (WaystationException e) {
            LOG.debug("Failed to count the messages at {}: {}", master, e.toString());
            return -1;
        }
    }

    private static Group group(BrokerData broker, BrokerStatus status, long messages) {
        ReplicaStatistics statistics = status.statistics();
        String zone = broker.zoneName();
        return new Group(
                broker.brokerName(),
                broker.cluster(),
                zone == null ? "" : zone,
                Map.copyOf(broker.addresses()),
                !status.equals(BrokerStatus.NONE),
                statistics.inPerSecond(),
                statistics.outPerSecond(),
                (long) statistics.inTotal(),
                statistics.diskRatio() * 100,
                messages);
    }
}
