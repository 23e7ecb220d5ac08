package io.waystation.internal.call;

import java.util.Collection;
import java.util.HashMap;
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
    public static Map<String, TopicState> combine(
            Collection<TopicCalls.States> parts, boolean areAll) {
        Map<String, TopicState> states = new HashMap<>();
        Map<String, Map<String, Long>> lags = new HashMap<>();
        for (TopicCalls.States part : parts) {
            part.byTopic().forEach((topic, state) -> states.merge(topic, state, TopicState::plus));
            for (TopicCalls.Lag lag : part.lags()) {
                lags.computeIfAbsent(lag.topic(), _ -> new HashMap<>())
                        .merge(lag.consumerGroup(), lag.messages(), Long::sum);
            }
        }
        states.replaceAll((topic, state) -> {
            long lag = lags.getOrDefault(topic, Map.of()).values().stream().reduce(0L, Math::max);
            return state.plus(new TopicState(0, lag, areAll, false, 0));
        });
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
