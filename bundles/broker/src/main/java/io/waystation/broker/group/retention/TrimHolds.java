package io.waystation.broker.group.retention;

import org.jspecify.annotations.Nullable;

import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Predicate;

/**
 * The {@linkplain TrimHold holds} on one replica's log. They are kept in memory, so a feature
 * registers its hold on every replica before that replica can become master. Thread-safe.
 */
public final class TrimHolds {
    private final Map<String, TrimHold> holds = new ConcurrentSkipListMap<>();
    private volatile Predicate<String> trackedTopics = topic -> false;

    /**
     * The result of applying all holds to a request to trim the log.
     *
     * @param position the position to which the log may be trimmed
     * @param holder the name of the limiting hold; null if the whole trim is allowed
     */
    public record Limit(long position, @Nullable String holder) {}

    /**
     * Adds or replaces a hold.
     *
     * @param holder the name of the hold in alarms, which completes the sentence "The space is held
     *     by ..."
     */
    public void put(String holder, TrimHold hold) {
        holds.put(holder, hold);
    }

    /** Removes a hold if it exists. */
    public void remove(String holder) {
        holds.remove(holder);
    }

    /**
     * Sets the predicate that selects tracked topics. These are topics that a feature consumes
     * without consumer offsets. The feature protects their messages with a {@link TrimHold}, so
     * retention does not count them as unread. The predicate is called on the group's executor.
     */
    public void setTrackedTopics(Predicate<String> topics) {
        trackedTopics = topics;
    }

    /** Returns whether a topic is one of the {@linkplain #setTrackedTopics tracked} ones. */
    public boolean isTracked(String topic) {
        return trackedTopics.test(topic);
    }

    /**
     * Returns how far the registered holds allow the log to be trimmed towards the given position.
     * Call it on the group's executor.
     */
    public Limit limit(long wantedPosition, boolean isDiskPressure) {
        Limit limit = new Limit(wantedPosition, null);
        for (Map.Entry<String, TrimHold> hold : holds.entrySet()) {
            long needed = hold.getValue().firstNeeded(wantedPosition, isDiskPressure);
            if (needed < limit.position) {
                limit = new Limit(needed, hold.getKey());
            }
        }
        return limit;
    }
}
