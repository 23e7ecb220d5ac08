package io.waystation.management.messaging.trace;

import io.waystation.management.messaging.trace.GroupOutcome.State;
import io.waystation.management.messaging.trace.TraceEvent.Kind;
import io.waystation.management.messaging.trace.TraceEvent.Result;
import io.waystation.wire.trace.SubscriptionMatch;

import org.jspecify.annotations.Nullable;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Derives a message's state in a consumer group. Only a trace record proves a delivery: an offset
 * also passes messages that were filtered out or skipped.
 */
final class OutcomeRule {
    /** Where the group's committed offset is, relative to the message. */
    enum Offset {
        BEFORE,
        BEYOND,
        UNKNOWN
    }

    private OutcomeRule() {}

    /**
     * Returns the state.
     *
     * @param events the group's retries, deliveries and dead letters, in timeline order
     * @param subscription null if it is unknown
     */
    static GroupOutcome of(
            String group,
            List<TraceEvent> events,
            @Nullable SubscriptionMatch subscription,
            Offset offset) {
        State state =
                events.isEmpty()
                        ? withoutEvents(subscription, offset)
                        : fromEvents(events, subscription != null && subscription.isBroadcasting());
        return new GroupOutcome(
                group,
                state,
                !only(Kind.DELIVERY, events).isEmpty(),
                offset == Offset.BEYOND,
                subscription == null ? "" : subscription.expression());
    }

    private static State withoutEvents(@Nullable SubscriptionMatch subscription, Offset offset) {
        if (subscription != null && !subscription.matches()) {
            return State.FILTERED_OUT;
        }
        if (subscription != null && subscription.isBroadcasting()) {
            return State.UNKNOWN;
        }
        return switch (offset) {
            case BEFORE -> State.PENDING;
            case BEYOND -> State.PASSED;
            case UNKNOWN -> State.UNKNOWN;
        };
    }

    private static State fromEvents(List<TraceEvent> events, boolean isBroadcasting) {
        List<TraceEvent> dead = only(Kind.DEAD_LETTER, events);
        List<TraceEvent> round = dead.isEmpty() ? events : after(dead.getLast(), events);
        if (round.isEmpty()) {
            return State.DEAD_LETTER;
        }
        List<TraceEvent> deliveries = only(Kind.DELIVERY, round);
        List<TraceEvent> retries = only(Kind.RETRY, round);
        // Compare attempts rather than times, because a delivery follows its retry at once, by
        // another clock.
        if (!retries.isEmpty()
                && deliveries.stream()
                        .allMatch(each -> each.attempt() < retries.getLast().attempt())) {
            return State.RETRIED;
        }
        if (!isBroadcasting) {
            return deliveries.isEmpty() ? State.RETRIED : state(deliveries.getLast());
        }
        // Every member receives the message, and the group has consumed it only if all have.
        Map<String, State> byHost = new HashMap<>();
        deliveries.forEach(each -> byHost.put(each.host(), state(each)));
        return Stream.of(State.FAILED, State.DELIVERED, State.CONSUMED)
                .filter(byHost::containsValue)
                .findFirst()
                .orElse(State.RETRIED);
    }

    /**
     * Returns the events since a dead letter. A redelivery starts again at attempt 1, so failures
     * with a higher attempt before it belong to the dead letter, by a clock that is ahead.
     */
    private static List<TraceEvent> after(TraceEvent dead, List<TraceEvent> events) {
        List<TraceEvent> later = events.subList(events.lastIndexOf(dead) + 1, events.size());
        boolean isRedelivered = !only(Kind.RETRY, later).isEmpty();
        return later.stream()
                .dropWhile(each ->
                        each.kind() == Kind.DELIVERY
                                && each.result() != Result.SUCCEEDED
                                && (!isRedelivered || each.attempt() > 1))
                .toList();
    }

    private static State state(TraceEvent delivery) {
        return switch (delivery.result()) {
            case SUCCEEDED -> State.CONSUMED;
            case UNKNOWN -> State.DELIVERED;
            default -> State.FAILED;
        };
    }

    private static List<TraceEvent> only(Kind kind, List<TraceEvent> events) {
        return events.stream().filter(event -> event.kind() == kind).toList();
    }
}
