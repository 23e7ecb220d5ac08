package io.waystation.management.monitoring.storage;

import io.waystation.client.WaystationException;
import io.waystation.internal.call.TopicCalls;
import io.waystation.internal.status.StorageStatus;
import io.waystation.management.core.connect.BrokerGroup;
import io.waystation.management.core.connect.Cluster;
import io.waystation.management.core.connect.Replica;
import io.waystation.management.core.connect.Requests;
import io.waystation.management.monitoring.storage.StorageReport.Disk;
import io.waystation.management.monitoring.storage.StorageReport.Usage;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * Asks replicas for their disks, and masters also for their topics and destinations. Thread-safe.
 */
public record StorageReader(Cluster cluster) {
    private static final Logger LOG = LoggerFactory.getLogger(StorageReader.class);

    /** The number of topics and destinations of one broker group that get metrics. */
    private static final int EXPORTED_MAX = 200;

    private record Source(String group, Replica replica) {
        boolean isMaster() {
            return replica.state() == Replica.State.MASTER;
        }
    }

    /** Reads what one node exports as metrics. */
    public StorageReport ofNode(List<BrokerGroup> groups, String node) {
        return read(groups, node::equals, "", EXPORTED_MAX);
    }

    /** Reads the storage of the given groups. Blocks. */
    public StorageReport read(
            List<BrokerGroup> groups, Predicate<String> nodes, String namePart, int limit) {
        List<Source> sources =
                groups.stream()
                        .flatMap(group ->
                                group.replicas().stream()
                                        .map(replica -> new Source(group.name(), replica)))
                        .filter(source -> nodes.test(source.replica.node()))
                        .toList();
        List<Optional<StorageStatus>> statuses =
                Requests.map(
                        sources,
                        source -> request(source.replica, namePart, source.isMaster() ? limit : 0));
        List<Disk> disks = new ArrayList<>();
        Map<String, StorageStatus> masters = new TreeMap<>();
        for (int i = 0; i < sources.size(); i++) {
            Source source = sources.get(i);
            StorageStatus status = statuses.get(i).orElse(null);
            disks.add(Disk.of(source.group, source.replica.node(), status));
            if (status != null && source.isMaster()) {
                masters.put(source.group, status);
            }
        }
        List<Usage> usages = new ArrayList<>();
        masters.forEach((group, status) ->
                status.holdings().forEach(each -> usages.add(Usage.of(group, each))));
        usages.sort(
                Comparator.comparing(Usage::state)
                        .thenComparing(Usage::bytes, Comparator.reverseOrder()));
        return new StorageReport(
                disks,
                usages,
                masters.values().stream().mapToInt(StorageStatus::omitted).sum(),
                groups.stream()
                        .map(BrokerGroup::name)
                        .filter(name -> !masters.containsKey(name) || masters.get(name).lacksJms())
                        .toList());
    }

    private Optional<StorageStatus> request(Replica replica, String namePart, int limit) {
        if (replica.state() == Replica.State.SILENT) {
            return Optional.empty();
        }
        try {
            return Optional.of(
                    cluster.call(
                            replica.address(),
                            TopicCalls.STORAGE,
                            new TopicCalls.Holdings(namePart, limit)));
        } catch (WaystationException e) {
            LOG.debug("Failed to read the storage of node {}: {}", replica.node(), e.toString());
            return Optional.empty();
        }
    }
}
