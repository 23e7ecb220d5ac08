package io.waystation.simulation;

import io.waystation.broker.group.state.GroupView;
import io.waystation.internal.store.GroupStore;
import io.waystation.internal.store.QueueIndex;
import io.waystation.simulation.Violation.Rule;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * A text dump of a broker group's observable state, used to compare the running group with a replay
 * of its log.
 *
 * @param table the store's state table, byte for byte
 * @param view the topics, consumer groups and offsets that the engine reports
 * @param queues the offsets and messages of each queue
 */
record ObservedGroupState(List<String> table, List<String> view, List<String> queues) {
    private static final QueueIndex.Limits ALL =
            new QueueIndex.Limits(Integer.MAX_VALUE, Integer.MAX_VALUE, Integer.MAX_VALUE);

    static ObservedGroupState of(Incarnation incarnation, Collection<Long> queues) {
        return new ObservedGroupState(
                table(incarnation.store()),
                view(incarnation.engine().view()),
                queues(incarnation.store(), queues));
    }

    void checkSameAs(ObservedGroupState replayed) {
        compare(table, replayed.table);
        compare(view, replayed.view);
        compare(queues, replayed.queues);
    }

    private static void compare(List<String> actual, List<String> replayed) {
        List<String> unexpected = new ArrayList<>(actual);
        unexpected.removeAll(replayed);
        List<String> missing = new ArrayList<>(replayed);
        missing.removeAll(actual);
        Violation.unless(
                actual.equals(replayed),
                Rule.STATE_IS_REPLAY,
                "differs from a replay: has %s, lacks %s",
                unexpected,
                missing);
    }

    private static List<String> table(GroupStore store) {
        HexFormat hex = HexFormat.of();
        List<String> lines = new ArrayList<>();
        byte[] all = new byte[0];
        store.state()
                .scan(
                        all,
                        all,
                        (key, value) -> lines.add(hex.formatHex(key) + "=" + hex.formatHex(value)));
        return lines;
    }

    private static List<String> view(GroupView view) {
        List<String> lines = new ArrayList<>();
        view.topics().forEach(topic -> lines.add(topic.toString()));
        view.groups().forEach(group -> lines.add(group.toString()));
        for (String group : view.groupsWithOffsets()) {
            Map<Long, Long> offsets = new TreeMap<>(view.offsets(group));
            if (!offsets.isEmpty()) {
                lines.add("offsets of " + group + ": " + offsets);
            }
        }
        lines.sort(Comparator.naturalOrder());
        return lines;
    }

    private static List<String> queues(GroupStore store, Collection<Long> queues) {
        List<String> lines = new ArrayList<>();
        for (long number : queues) {
            QueueIndex queue = store.queue(number);
            lines.add("%x: %s to %s".formatted(number, queue.minOffset(), queue.nextOffset()));
            queue.read(
                    0,
                    ALL,
                    tags -> true,
                    (offset, message) ->
                            lines.add("%x.%s=%s".formatted(number, offset, text(message))));
        }
        return lines;
    }

    private static String text(ByteBuffer message) {
        byte[] bytes = new byte[message.remaining()];
        message.get(bytes);
        return HexFormat.of().formatHex(bytes);
    }
}
