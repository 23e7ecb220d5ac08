package io.waystation.controller.protocol;

import io.waystation.controller.KeyValues;
import io.waystation.spi.NodeId;

import org.jspecify.annotations.Nullable;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * The keys that a voter's latest changes have touched, from which it computes what a node's copy of
 * the key-value store lacks. A node whose copy is older gets all entries. Not thread-safe.
 */
final class KeyValueHistory {
    static final int STEPS_MAX = 100;
    private static final int KEYS_MAX = 50_000;

    /** The number of changes above which a delta is not repeated at each retry of a request. */
    private static final int SMALL_DELTA_MAX = 500;

    /** The same threshold for the total length of the changed documents. */
    private static final int SMALL_DELTA_CHARS_MAX = 500_000;

    /**
     * The pause before a node gets the same large delta again. Nodes retry five times a second, and
     * megabytes at that rate would delay the heartbeats on the same connection.
     */
    static final long RESEND_PAUSE_NS = TimeUnit.SECONDS.toNanos(2);

    private record Step(KeyValues.Version from, Set<String> keys) {}

    private record Transfer(KeyValues.Version known, long atNs) {}

    private final Deque<Step> steps = new ArrayDeque<>();
    private final Map<NodeId, Transfer> largeTransfers = new HashMap<>();
    private KeyValues current;
    private int keys;

    KeyValueHistory(KeyValues current) {
        this.current = current;
    }

    /** Records the store that the voter has applied. */
    void advance(KeyValues next) {
        if (!next.version().equals(current.version())) {
            Step step =
                    new Step(current.version(), Set.copyOf(next.changesSince(current).keySet()));
            steps.addLast(step);
            keys += step.keys.size();
            while (steps.size() > STEPS_MAX || keys > KEYS_MAX) {
                keys -= steps.removeFirst().keys.size();
            }
        }
        current = next;
    }

    /** Returns what a node's copy lacks, or null if the same large delta was sent just before. */
    @Nullable KeyValueDelta deltaFor(NodeId node, KeyValues.Version known, long nowNs) {
        Transfer last = largeTransfers.get(node);
        if (last != null && last.known.equals(known) && nowNs - last.atNs < RESEND_PAUSE_NS) {
            return null;
        }
        KeyValueDelta delta = since(known);
        if (delta.changes().size() > SMALL_DELTA_MAX
                || delta.changes().values().stream().mapToLong(String::length).sum()
                        > SMALL_DELTA_CHARS_MAX) {
            largeTransfers.put(node, new Transfer(known, nowNs));
        }
        return delta;
    }

    private KeyValueDelta since(KeyValues.Version known) {
        if (known.equals(current.version())) {
            return delta(known, Map.of());
        }
        if (steps.stream().noneMatch(step -> step.from.equals(known))) {
            return delta(KeyValues.EMPTY.version(), current.values());
        }
        Map<String, String> changes = new HashMap<>();
        steps.stream()
                .dropWhile(step -> !step.from.equals(known))
                .flatMap(step -> step.keys.stream())
                .forEach(key -> changes.put(key, current.values().getOrDefault(key, "")));
        return delta(known, changes);
    }

    private KeyValueDelta delta(KeyValues.Version base, Map<String, String> changes) {
        return new KeyValueDelta(base, current.revision(), changes, current.recentRequestIds());
    }
}
