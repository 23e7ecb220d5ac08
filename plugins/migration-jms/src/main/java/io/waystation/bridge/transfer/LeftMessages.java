package io.waystation.bridge.transfer;

import io.waystation.bridge.config.Bridge;
import io.waystation.bridge.home.StateQueue;
import io.waystation.bridge.home.StateRecord;

import org.jspecify.annotations.Nullable;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The messages that stay in their queue at the remote broker, because that refuses the aside queue.
 * A selector passes them over until the next retry. Thread-safe.
 */
final class LeftMessages {
    /** ActiveMQ Classic applies a selector only to the first 200 messages of a queue. */
    private static final int COUNT_MAX = 100;

    private static final String TYPE = "left";

    private final StateQueue state;
    private final String retries;
    private final Set<String> ids = new HashSet<>();

    LeftMessages(StateQueue state, Bridge bridge) {
        this.state = state;
        retries = Integer.toString(bridge.retries());
        for (StateRecord each : state.inherited(TYPE)) {
            if (each.values().getFirst().equals(retries)) {
                ids.add(each.values().getLast());
            } else {
                state.delete(each.id());
            }
        }
    }

    /** Returns false at the limit, and for a message that the selector has failed to exclude. */
    boolean canAdd(String id, int pending) {
        return ids.size() + pending < COUNT_MAX && !ids.contains(id);
    }

    /** Records messages for the selector of the next transfer. */
    void store(List<String> added) {
        state.store(added.stream().map(id -> StateRecord.of(TYPE, List.of(retries, id))).toList());
    }

    /** Narrows a selector to the other messages. Null selects all. */
    @Nullable String excludeFrom(@Nullable String selector) {
        if (ids.isEmpty()) {
            return selector;
        }
        String others =
                ids.stream()
                        .map(id -> "'" + id.replace("'", "''") + "'")
                        .collect(
                                Collectors.joining(
                                        ",",
                                        "(JMSMessageID IS NULL OR JMSMessageID NOT IN (",
                                        "))"));
        return selector == null ? others : selector + " AND " + others;
    }
}
