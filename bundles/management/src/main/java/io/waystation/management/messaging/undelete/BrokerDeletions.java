package io.waystation.management.messaging.undelete;

import io.waystation.client.GroupTopics;
import io.waystation.management.core.connect.Cluster;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/**
 * The deleted topics and consumer groups of all broker groups. Each broker group records its own
 * part, and tools such as {@code mqadmin} send no common id, so parts are matched by name and time.
 */
record BrokerDeletions(Cluster cluster) implements DeletionSource {

    private static final String WINDOW = "windowMs";
    private static final long PART_DISTANCE_MS_MAX = TimeUnit.MINUTES.toMillis(1);
    private static final int FIELDS = 8;

    @Override
    public long windowMs() {
        return cluster.brokerGroups().query(GroupTopics::deleted).values().stream()
                .mapToLong(table -> Long.parseLong(table.getOrDefault(WINDOW, "0")))
                .min()
                .orElse(0);
    }

    @Override
    public List<DeletedObject> list() {
        Comparator<DeletedObject> byTime = Comparator.comparingLong(DeletedObject::deletedAtMs);
        Map<String, List<DeletedObject>> byName = new TreeMap<>();
        cluster.brokerGroups().query(BrokerDeletions::parts).values().stream()
                .flatMap(List::stream)
                .sorted(byTime)
                .forEach(part ->
                        add(
                                part,
                                byName.computeIfAbsent(
                                        part.kind() + " " + part.name(), _ -> new ArrayList<>())));
        return byName.values().stream().flatMap(List::stream).sorted(byTime).toList();
    }

    @Override
    public void undelete(DeletedObject deleted) {
        Map<String, Long> positions = new TreeMap<>();
        for (String id : deleted.partIds()) {
            int colon = id.lastIndexOf(':');
            positions.put(id.substring(0, colon), Long.parseLong(id.substring(colon + 1)));
        }
        cluster.brokerGroups()
                .change(
                        positions.keySet(),
                        group -> group.undelete(positions.getOrDefault(group.name(), 0L)));
    }

    @Override
    public void requireComplete() {
        cluster.brokerGroups().requireAll();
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

    private static List<DeletedObject> parts(GroupTopics group) {
        return group.deleted().entrySet().stream()
                .filter(row -> !row.getKey().equals(WINDOW))
                .map(row -> parse(group.name(), row.getKey(), row.getValue().split(" ", FIELDS)))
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
}
