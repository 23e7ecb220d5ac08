package io.waystation.management.messaging.summary;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The figures of a topic for the list of all topics. Immutable.
 *
 * @param bytes the retained size; -1 if unknown, as for the lag
 * @param largestLag the lag of the consumer group that is furthest behind
 * @param isComplete false if the numbers are lower bounds
 * @param isRefused whether a broker group refuses all sends now
 * @param lastRefusedAtMs when a send was last refused, in epoch milliseconds; 0 if none was
 */
public record TopicState(
        long bytes, long largestLag, boolean isComplete, boolean isRefused, long lastRefusedAtMs) {
    public static final TopicState UNKNOWN = new TopicState(-1, -1, false, false, 0);

    /** Combines the responses of the masters, by topic. */
    static Map<String, TopicState> of(List<Map<String, String>> tables, boolean areAll) {
        Map<String, TopicState> states = new HashMap<>();
        Map<String, Long> lags = new HashMap<>();
        for (Map<String, String> table : tables) {
            table.forEach((key, value) -> {
                if (key.contains(" ")) {
                    lags.merge(key, Long.valueOf(value), Long::sum);
                    return;
                }
                String[] row = value.split(" ", -1);
                states.merge(
                        key,
                        new TopicState(
                                Long.parseLong(row[0]),
                                0,
                                areAll && Boolean.parseBoolean(row[1]),
                                Boolean.parseBoolean(row[2]),
                                Long.parseLong(row[3])),
                        TopicState::plus);
            });
        }
        lags.forEach((reader, lag) ->
                states.computeIfPresent(
                        reader.split(" ", 2)[0],
                        (_, state) -> state.plus(new TopicState(0, lag, true, false, 0))));
        return states;
    }

    private TopicState plus(TopicState other) {
        return new TopicState(
                bytes + other.bytes,
                Math.max(largestLag, other.largestLag),
                isComplete && other.isComplete,
                isRefused || other.isRefused,
                Math.max(lastRefusedAtMs, other.lastRefusedAtMs));
    }
}
