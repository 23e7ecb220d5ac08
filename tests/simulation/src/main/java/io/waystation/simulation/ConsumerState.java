package io.waystation.simulation;

import io.waystation.broker.group.GroupEngine;
import io.waystation.broker.group.command.Refusal;
import io.waystation.broker.group.command.Reply;
import io.waystation.simulation.Violation.Rule;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * Checks that reads of consumer offsets and queue locks never return stale values. It records each
 * offset or lock owner that a command requests, in order. Once a command is acknowledged, readers
 * must see the value that it set or one that a later command set.
 */
final class ConsumerState {
    private static final String NO_OWNER = "";

    /**
     * A marker value that stands for a queue's minimum offset. The actual offset is not known in
     * advance, because retention changes it.
     */
    private static final long QUEUE_START = -2;

    private final ReplyTracker replies;
    private final Map<Key, List<Long>> offsets = new HashMap<>();
    private final Map<Key, List<String>> owners = new HashMap<>();

    private record Key(String group, long queue) {
        boolean hasSameGroupAndTopic(Key other) {
            return group.equals(other.group)
                    && queue >>> Integer.SIZE == other.queue >>> Integer.SIZE;
        }
    }

    ConsumerState(ReplyTracker replies) {
        this.replies = replies;
    }

    void updateOffsets(GroupEngine engine, String group, long[] queues, long[] toOffsets) {
        Map<Key, Integer> requested = new HashMap<>();
        for (int i = 0; i < queues.length; i++) {
            Key key = new Key(group, queues[i]);
            requested.put(key, recordRequest(offsets, key, toOffsets[i]));
        }
        engine.offsets()
                .updateOffsets(
                        group,
                        queues,
                        toOffsets,
                        replies.expect(
                                "update offsets of " + group,
                                checkOffsets(engine, requested),
                                refusal -> {}));
    }

    /** Submits a one-way offset update, which has no response. */
    void noteOffset(GroupEngine engine, String group, long queue, long toOffset) {
        recordRequest(offsets, new Key(group, queue), toOffset);
        engine.offsets().updateOffsetAsync(group, queue, toOffset);
    }

    void deleteGroup(GroupEngine engine, String group, boolean forgetsOffsets) {
        Map<Key, Integer> requested = new HashMap<>();
        if (forgetsOffsets) {
            List.copyOf(offsets.keySet()).stream()
                    .filter(key -> key.group().equals(group))
                    .forEach(key -> requested.put(key, recordRequest(offsets, key, -1L)));
        }
        engine.topics()
                .deleteGroup(
                        group,
                        forgetsOffsets,
                        replies.expect(
                                "delete group " + group,
                                checkOffsets(engine, requested),
                                refusal -> {}));
    }

    /**
     * Relaxes the offset checks for queues that have no consumer offset yet, so that they also
     * accept the queue's minimum offset. Must be called before a topic update, because the broker
     * initializes the offsets of the topic's consumer groups in each added queue.
     */
    void allowStartInAddedQueues() {
        List<Key> consumed =
                offsets.entrySet().stream()
                        .filter(each -> each.getValue().getLast() >= 0)
                        .map(Map.Entry::getKey)
                        .toList();
        offsets.forEach((key, requested) -> {
            if (requested.getLast() == -1
                    && consumed.stream().anyMatch(key::hasSameGroupAndTopic)) {
                requested.add(QUEUE_START);
            }
        });
    }

    private Runnable checkOffsets(GroupEngine engine, Map<Key, Integer> requested) {
        return () ->
                requested.forEach((key, since) -> {
                    long seen = engine.view().offset(key.group(), key.queue());
                    boolean mayBeAtStart =
                            Objects.requireNonNull(offsets.get(key)).lastIndexOf(QUEUE_START)
                                    >= since;
                    // If the consumer offset may have been set to the start of the queue,
                    // accept any value up to the queue's current minimum offset. Retention
                    // may have raised that minimum in the meantime.
                    if (!mayBeAtStart || seen > engine.view().queue(key.queue()).minOffset()) {
                        checkRequested(offsets, key, since, seen);
                    }
                });
    }

    void lock(GroupEngine engine, String group, String client, long[] queues) {
        Map<Key, Integer> requested = recordOwnerRequest(group, client, queues);
        ReplyTracker.PendingReply reply =
                replies.expect("lock for " + client, () -> {}, refusal -> {});
        engine.locks()
                .lock(
                        group,
                        client,
                        queues,
                        new Reply<>() {
                            @Override
                            public void done(long[] held) {
                                reply.committed();
                                for (long queue : held) {
                                    Key key = new Key(group, queue);
                                    int since = Objects.requireNonNull(requested.get(key));
                                    checkRequested(owners, key, since, owner(engine, key));
                                }
                            }

                            @Override
                            public void refused(Refusal refusal) {
                                reply.refused(refusal);
                            }
                        });
    }

    void unlock(GroupEngine engine, String group, String client, long[] queues) {
        recordOwnerRequest(group, NO_OWNER, queues);
        engine.locks()
                .unlock(
                        group,
                        client,
                        queues,
                        replies.expect("unlock for " + client, () -> {}, refusal -> {}));
    }

    private Map<Key, Integer> recordOwnerRequest(String group, String owner, long[] queues) {
        Map<Key, Integer> requested = new HashMap<>();
        for (long queue : queues) {
            Key key = new Key(group, queue);
            requested.put(key, recordRequest(owners, key, owner));
        }
        return requested;
    }

    private static String owner(GroupEngine engine, Key key) {
        String owner = engine.view().lockOwner(key.group(), key.queue());
        return owner == null ? NO_OWNER : owner;
    }

    /**
     * Appends a requested offset or lock owner to the history kept for the key, and returns its
     * index in that history.
     */
    private static <T> int recordRequest(Map<Key, List<T>> all, Key key, T value) {
        List<T> requested = all.computeIfAbsent(key, k -> new ArrayList<>());
        requested.add(value);
        return requested.size() - 1;
    }

    private static <T> void checkRequested(Map<Key, List<T>> all, Key key, int since, T seen) {
        List<T> requested = Objects.requireNonNull(all.get(key));
        Violation.unless(
                requested.subList(since, requested.size()).contains(seen),
                Rule.ACKNOWLEDGED_IS_COMMITTED,
                "%s is acknowledged at %s, but %s is seen",
                key,
                requested.get(since),
                seen);
    }
}
