package io.waystation.management.messaging.trace;

import io.waystation.management.messaging.trace.GroupOutcome.State;
import io.waystation.management.messaging.trace.TraceEvent.Kind;

/**
 * The summary of a trace for one consumer group.
 *
 * @param isConsumed whether the group is past the message, unless it is known to be filtered out.
 *     Only {@code state} shows whether it was delivered
 * @param retries the number of redeliveries to the group
 * @param isDead whether the message is in the group's dead-letter topic
 */
public record Delivery(String group, boolean isConsumed, int retries, boolean isDead, State state) {

    static Delivery of(MessageTrace trace, GroupOutcome outcome) {
        State state = outcome.state();
        return new Delivery(
                outcome.group(),
                outcome.isOffsetPassed() && state != State.FILTERED_OUT,
                count(trace, outcome.group(), Kind.RETRY),
                count(trace, outcome.group(), Kind.DEAD_LETTER) > 0,
                state);
    }

    private static int count(MessageTrace trace, String group, Kind kind) {
        return (int)
                trace.events().stream()
                        .filter(event -> event.kind() == kind && event.group().equals(group))
                        .count();
    }
}
