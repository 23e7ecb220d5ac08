package io.waystation.broker.group.state;

import io.waystation.broker.group.format.Deletion;
import io.waystation.broker.group.format.EntryCodec;
import io.waystation.broker.group.format.StateKeys;
import io.waystation.broker.group.format.TopicSettings;
import io.waystation.internal.store.StateChanges;
import io.waystation.internal.store.StateTable;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.BiConsumer;
import java.util.stream.Stream;

/**
 * The applied {@linkplain Deletion deletions}. It is changed only on the group's executor, and may
 * be read on any thread.
 */
public final class DeletionState {

    private final NavigableMap<Long, Deletion> byId = new ConcurrentSkipListMap<>();
    private final Map<Integer, TopicSettings> topics = new ConcurrentHashMap<>();

    /** The ids of the deletions that hold {@link #topics}, by name. Each list is newest first. */
    private final Map<String, List<Long>> idsByTopic = new ConcurrentHashMap<>();

    /** The end offsets of the active purges, by queue identifier. */
    private final Map<Long, List<Long>> purgeEnds = new ConcurrentHashMap<>();

    boolean hasPurges() {
        return !purgeEnds.isEmpty();
    }

    /** Returns the offset before which purges hide a queue's messages, or 0. */
    public long purgedBefore(long queue) {
        List<Long> ends = hasPurges() ? purgeEnds.get(queue) : null;
        return ends == null ? 0 : Collections.max(ends);
    }

    /** Returns the ids of the deletions from which a topic can be undeleted, newest first. */
    List<Long> idsOfTopic(String name) {
        return idsByTopic.getOrDefault(name, List.of());
    }

    /** Returns the deletions by id, which is the order in which they happened. */
    public NavigableMap<Long, Deletion> all() {
        return Collections.unmodifiableNavigableMap(byId);
    }

    /** Returns the topics that can be undeleted, by topic number. */
    public Map<Integer, TopicSettings> topics() {
        return Collections.unmodifiableMap(topics);
    }

    /** Returns whether a queue belongs to a topic that can be undeleted. */
    public boolean hasQueue(long queue) {
        return topics.containsKey((int) (queue >>> Integer.SIZE));
    }

    /** Reads the stored deletions. */
    public void load(StateTable table) {
        StateKeys.scan(
                table,
                StateKeys.DELETION,
                (_, value) -> put(Deletion.decode(ByteBuffer.wrap(value))));
    }

    /** Applies the body of a {@code DELETION} entry. */
    public void apply(ByteBuffer body, StateChanges changes) {
        long id = body.getLong(body.position());
        byte[] key =
                ByteBuffer.allocate(1 + Long.BYTES).put(StateKeys.DELETION).putLong(id).array();
        if (body.remaining() == Long.BYTES) {
            changes.delete(key);
            Deletion removed = byId.remove(id);
            forgetTopic(removed);
            changePurgeEnds(removed, List::remove);
        } else {
            changes.put(key, EntryCodec.bytes(body));
            put(Deletion.decode(body));
        }
    }

    private void put(Deletion deletion) {
        Deletion previous = byId.put(deletion.id(), deletion);
        changePurgeEnds(deletion, List::add);
        changePurgeEnds(previous, List::remove);
        TopicSettings topic = deletion.deletedTopic();
        if (topic == null) {
            forgetTopic(previous);
        } else {
            topics.put(topic.number(), topic);
            idsByTopic.put(
                    topic.name(),
                    Stream.concat(Stream.of(deletion.id()), idsOfTopic(topic.name()).stream())
                            .distinct()
                            .sorted(Comparator.reverseOrder())
                            .toList());
        }
    }

    private void changePurgeEnds(@Nullable Deletion deletion, BiConsumer<List<Long>, Long> change) {
        Deletion.OfPurge purge = deletion == null ? null : deletion.activePurge();
        if (purge != null) {
            purge.ends()
                    .forEach((queue, end) -> {
                        List<Long> ends = new ArrayList<>(purgeEnds.getOrDefault(queue, List.of()));
                        change.accept(ends, end);
                        purgeEnds.compute(queue, (_, _) -> ends.isEmpty() ? null : ends);
                    });
        }
    }

    private void forgetTopic(@Nullable Deletion deletion) {
        TopicSettings topic = deletion == null ? null : deletion.deletedTopic();
        if (deletion != null && topic != null) {
            topics.remove(topic.number());
            List<Long> rest =
                    idsOfTopic(topic.name()).stream().filter(id -> id != deletion.id()).toList();
            idsByTopic.compute(topic.name(), (_, _) -> rest.isEmpty() ? null : rest);
        }
    }
}
