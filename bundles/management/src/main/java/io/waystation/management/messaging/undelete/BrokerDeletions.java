package io.waystation.management.messaging.undelete;

import io.waystation.internal.call.DeletedObject;
import io.waystation.internal.call.DeletionCalls;
import io.waystation.internal.call.DeletionCalls.Undelete;
import io.waystation.internal.call.None;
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

    private static final long PART_DISTANCE_MS_MAX = TimeUnit.MINUTES.toMillis(1);

    @Override
    public long windowMs(boolean ofPurge) {
        return cluster.query(DeletionCalls.LIST, None.NONE).values().stream()
                .mapToLong(each -> ofPurge && !each.keepsPurges() ? 0 : each.windowMs())
                .min()
                .orElse(0);
    }

    @Override
    public List<DeletedObject> list() {
        Comparator<DeletedObject> byTime = Comparator.comparingLong(DeletedObject::deletedAtMs);
        Map<String, List<DeletedObject>> byName = new TreeMap<>();
        cluster.query(DeletionCalls.LIST, None.NONE).values().stream()
                .flatMap(deletions -> deletions.objects().stream())
                .sorted(byTime)
                .forEach(part ->
                        add(
                                part,
                                byName.computeIfAbsent(
                                        part.kind() + " " + part.purge() + " " + part.name(),
                                        _ -> new ArrayList<>())));
        return byName.values().stream().flatMap(List::stream).sorted(byTime).toList();
    }

    @Override
    public void undelete(DeletedObject deleted) {
        Map<String, Long> positions = deleted.positions();
        cluster.brokerGroups()
                .change(
                        positions.keySet(),
                        group -> {
                            Undelete undelete =
                                    new Undelete(positions.getOrDefault(group.name(), 0L));
                            cluster.call(group.master(), DeletionCalls.UNDELETE, undelete);
                        });
    }

    @Override
    public void requireComplete() {
        cluster.requireAll(DeletionCalls.LIST, None.NONE);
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
}
