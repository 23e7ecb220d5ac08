package io.waystation.simulation;

import io.waystation.broker.group.GroupEngine;
import io.waystation.broker.group.Refusal;
import io.waystation.broker.group.Reply;
import io.waystation.simulation.Violation.Rule;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * Offsets and locks: what was asked for, in order. When a command is acknowledged, what readers see
 * is what it asked for, or what a later one did.
 */
final class ConsumerState {
    private static final String NOBODY = "";

    /** Stands for the first offset of a queue, which retention decides. */
    private static final long QUEUE_START = -2;

    private final Promises promises;
    private final Map<Key, List<Long>> offsets = new HashMap<>();
    private final Map<Key, List<String>> owners = new HashMap<>();

    private record Key(String group, long queue) {
        boolean hasSameGroupAndTopic(Key other) {
            return group.equals(other.group)
                    && queue >>> Integer.SIZE == other.queue >>> Integer.SIZE;
        }
    }

    ConsumerState(Promises promises) {
        this.promises = promises;
    }

    void updateOffsets(GroupEngine engine, String group, long[] queues, long[] toOffsets) {
        Map<Key, Integer> asked = new HashMap<>();
        for (int i = 0; i < queues.length; i++) {
            Key key = new Key(group, queues[i]);
            asked.put(key, ask(offsets, key, toOffsets[i]));
        }
        engine.updateOffsets(
                group,
                queues,
                toOffsets,
                promises.expect(
                        "update offsets of " + group, checkOffsets(engine, asked), refusal -> {}));
    }

    /** An offset of which nobody hears whether it was written. */
    void noteOffset(GroupEngine engine, String group, long queue, long toOffset) {
        ask(offsets, new Key(group, queue), toOffset);
        engine.noteOffset(group, queue, toOffset);
    }

    void deleteGroup(GroupEngine engine, String group, boolean forgetsOffsets) {
        Map<Key, Integer> asked = new HashMap<>();
        if (forgetsOffsets) {
            List.copyOf(offsets.keySet()).stream()
                    .filter(key -> key.group().equals(group))
                    .forEach(key -> asked.put(key, ask(offsets, key, -1L)));
        }
        engine.deleteGroup(
                group,
                forgetsOffsets,
                promises.expect(
                        "delete group " + group, checkOffsets(engine, asked), refusal -> {}));
    }

    /** A topic may grow, which gives its consumer groups an offset in each added queue. */
    void allowStartInAddedQueues() {
        List<Key> consumed =
                offsets.entrySet().stream()
                        .filter(each -> each.getValue().getLast() >= 0)
                        .map(Map.Entry::getKey)
                        .toList();
        offsets.forEach(
                (key, asked) -> {
                    if (asked.getLast() == -1
                            && consumed.stream().anyMatch(key::hasSameGroupAndTopic)) {
                        asked.add(QUEUE_START);
                    }
                });
    }

    private Runnable checkOffsets(GroupEngine engine, Map<Key, Integer> asked) {
        return () ->
                asked.forEach(
                        (key, since) -> {
                            long seen = engine.view().offset(key.group(), key.queue());
                            boolean mayBeAtStart =
                                    Objects.requireNonNull(offsets.get(key))
                                                    .lastIndexOf(QUEUE_START)
                                            >= since;
                            // Retention may have moved the queue's start since.
                            if (!mayBeAtStart
                                    || seen > engine.view().queue(key.queue()).minOffset()) {
                                checkAsked(offsets, key, since, seen);
                            }
                        });
    }

    void lock(GroupEngine engine, String group, String client, long[] queues) {
        Map<Key, Integer> asked = askForOwner(group, client, queues);
        Promises.Promise promise = promises.expect("lock for " + client, () -> {}, refusal -> {});
        engine.lock(
                group,
                client,
                queues,
                new Reply<>() {
                    @Override
                    public void done(long[] held) {
                        promise.committed();
                        for (long queue : held) {
                            Key key = new Key(group, queue);
                            int since = Objects.requireNonNull(asked.get(key));
                            checkAsked(owners, key, since, owner(engine, key));
                        }
                    }

                    @Override
                    public void refused(Refusal refusal) {
                        promise.refused(refusal);
                    }
                });
    }

    void unlock(GroupEngine engine, String group, String client, long[] queues) {
        askForOwner(group, NOBODY, queues);
        engine.unlock(
                group,
                client,
                queues,
                promises.expect("unlock for " + client, () -> {}, refusal -> {}));
    }

    private Map<Key, Integer> askForOwner(String group, String owner, long[] queues) {
        Map<Key, Integer> asked = new HashMap<>();
        for (long queue : queues) {
            Key key = new Key(group, queue);
            asked.put(key, ask(owners, key, owner));
        }
        return asked;
    }

    private static String owner(GroupEngine engine, Key key) {
        String owner = engine.view().lockOwner(key.group(), key.queue());
        return owner == null ? NOBODY : owner;
    }

    /** Notes what is asked for, and gives its place in the order. */
    private static <T> int ask(Map<Key, List<T>> all, Key key, T value) {
        List<T> asked = all.computeIfAbsent(key, k -> new ArrayList<>());
        asked.add(value);
        return asked.size() - 1;
    }

    private static <T> void checkAsked(Map<Key, List<T>> all, Key key, int since, T seen) {
        List<T> asked = Objects.requireNonNull(all.get(key));
        Violation.unless(
                asked.subList(since, asked.size()).contains(seen),
                Rule.ACKNOWLEDGED_IS_COMMITTED,
                "%s is acknowledged at %s, but %s is seen",
                key,
                asked.get(since),
                seen);
    }
}
