package io.waystation.broker.remoting.session;

import org.jspecify.annotations.Nullable;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** The master's {@link PendingReset}s by consumer group and queue. In memory only; thread-safe. */
public final class PendingOffsetResets {
    private static final int RESETS_MAX = 100_000;

    private final Map<Key, PendingReset> resets = new ConcurrentHashMap<>();

    private record Key(String group, long queue) {}

    /** Returns whether no further resets may be added. */
    public boolean isFull() {
        return resets.size() >= RESETS_MAX;
    }

    public boolean isEmpty() {
        return resets.isEmpty();
    }

    /** Adds a reset, which supersedes an earlier one. */
    public void put(String group, long queue, PendingReset reset) {
        PendingReset earlier = resets.put(new Key(group, queue), reset);
        if (earlier != null) {
            earlier.cancel();
        }
    }

    public @Nullable PendingReset find(String group, long queue) {
        return resets.isEmpty() ? null : resets.get(new Key(group, queue));
    }

    /** Forgets all resets when mastership ends: consumers move on at the next master. */
    public void clear() {
        resets.values().forEach(PendingReset::cancel);
        resets.clear();
    }

    void expire() {
        resets.values().removeIf(PendingReset::isExpired);
    }
}
