package io.waystation.broker.group.retention;

import io.waystation.broker.group.format.Removal;
import io.waystation.broker.group.format.RemovalCause;
import io.waystation.internal.store.GroupStore;
import io.waystation.spi.env.NodeClock;

import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Finds the topics that only broadcasting consumers read, in which the default age also deletes
 * unread messages. They must have read it for a day, so that a short visit deletes no backlog that
 * waits for the topic's first reader. Used on the group's executor.
 */
final class BroadcastTopics {
    private static final long DAY_MS = TimeUnit.DAYS.toMillis(1);

    private final Supplier<Set<String>> connected;
    private final GroupStore store;
    private final NodeClock clock;

    /** By topic, the time with broadcasting consumers less the time without, up to two days. */
    private final Map<String, Long> connectedMs = new HashMap<>();

    private long observedMs;

    BroadcastTopics(Supplier<Set<String>> connected, GroupStore store, NodeClock clock) {
        this.connected = connected;
        this.store = store;
        this.clock = clock;
    }

    /** Must be called periodically. */
    void observe() {
        long nowMs = TimeUnit.NANOSECONDS.toMillis(clock.monotonicNs());
        long elapsedMs = nowMs - observedMs;
        observedMs = nowMs;
        Set<String> topics = connected.get();
        connectedMs.replaceAll((topic, ms) ->
                topics.contains(topic) ? Math.min(ms + elapsedMs, 2 * DAY_MS) : ms - elapsedMs);
        connectedMs.values().removeIf(ms -> ms < 0);
        topics.forEach(topic -> connectedMs.putIfAbsent(topic, 0L));
    }

    /** Must be called when the mastership ends. */
    void clear() {
        connectedMs.clear();
    }

    Set<String> names() {
        return connected.get().stream()
                .filter(topic -> connectedMs.getOrDefault(topic, 0L) >= DAY_MS || isExpiring(topic))
                .collect(Collectors.toSet());
    }

    /** Lets a new master continue where the last one has stopped. */
    private boolean isExpiring(String topic) {
        Removal expired = Removal.read(store.state(), new Removal.Key(topic, RemovalCause.AGE, ""));
        return expired != null
                && expired.unread() > 0
                && clock.wallMs() - expired.lastMs() < DAY_MS;
    }
}
