package io.waystation.management.messaging.undelete;

import io.waystation.client.WaystationException;
import io.waystation.management.core.connect.Cluster;
import io.waystation.management.core.connect.Requests;
import io.waystation.management.core.connect.TopologyGroups;
import io.waystation.wire.ResponseCode;
import io.waystation.wire.body.BrokerData;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/**
 * The deleted topics and consumer groups of all broker groups. Each broker group records its own
 * part, and tools such as {@code mqadmin} send no common id, so parts are matched by name and time.
 */
record BrokerDeletions(Cluster cluster, TopologyGroups topology) implements DeletionSource {

    private static final String WINDOW = "windowMs";
    private static final long PART_DISTANCE_MS_MAX = TimeUnit.MINUTES.toMillis(1);
    private static final int FIELDS = 8;

    @Override
    public long windowMs() {
        // A deletion reaches only the groups that have a master.
        Map<String, BrokerData> groups = new TreeMap<>(cluster.admin().cluster().brokers());
        groups.values().removeIf(group -> !group.addresses().containsKey(0L));
        return Requests.map(groups.keySet(), this::table).stream()
                .mapToLong(table -> Long.parseLong(table.getOrDefault(WINDOW, "0")))
                .min()
                .orElse(0);
    }

    @Override
    public List<DeletedObject> list() {
        Set<String> groups = topology.all();
        Comparator<DeletedObject> byTime = Comparator.comparingLong(DeletedObject::deletedAtMs);
        Map<String, List<DeletedObject>> byName = new TreeMap<>();
        Requests.map(groups, this::parts).stream()
                .flatMap(List::stream)
                .sorted(byTime)
                .forEach(
                        part ->
                                add(
                                        part,
                                        byName.computeIfAbsent(
                                                part.kind() + " " + part.name(),
                                                _ -> new ArrayList<>())));
        return byName.values().stream().flatMap(List::stream).sorted(byTime).toList();
    }

    @Override
    public void undelete(DeletedObject deleted) {
        for (String id : deleted.partIds()) {
            int colon = id.lastIndexOf(':');
            cluster.admin()
                    .topicsOf(id.substring(0, colon))
                    .undelete(Long.parseLong(id.substring(colon + 1)));
        }
    }

    private static void add(DeletedObject part, List<DeletedObject> ofName) {
        boolean continuesLast =
                !ofName.isEmpty()
                        && part.deletedAtMs() - ofName.getLast().deletedAtMs()
                                <= PART_DISTANCE_MS_MAX
                        && Collections.disjoint(
                                part.brokerGroups(), ofName.getLast().brokerGroups());
        ofName.add(continuesLast ? ofName.removeLast().plus(part) : part);
    }

    private List<DeletedObject> parts(String group) {
        return table(group).entrySet().stream()
                .filter(row -> !row.getKey().equals(WINDOW))
                .map(row -> parse(group, row.getKey(), row.getValue().split(" ", FIELDS)))
                .toList();
    }

    private static DeletedObject parse(String group, String position, String[] fields) {
        return new DeletedObject(
                group + ":" + position,
                DeletedObject.Kind.valueOf(fields[0]),
                fields[1],
                Boolean.parseBoolean(fields[6])
                        ? DeletedObject.State.RESTORING
                        : DeletedObject.State.DELETED,
                Long.parseLong(fields[2]),
                Long.parseLong(fields[3]),
                Long.parseLong(fields[4]),
                Boolean.parseBoolean(fields[5]),
                List.of(group),
                "",
                fields[7]);
    }

    private Map<String, String> table(String group) {
        try {
            return cluster.admin().topicsOf(group).deleted();
        } catch (WaystationException e) {
            if (e.responseCode() != ResponseCode.REQUEST_CODE_NOT_SUPPORTED) {
                throw e;
            }
            // A master of an earlier release keeps nothing.
            return Map.of();
        }
    }
}
