package io.waystation.wire.trace;

import io.waystation.wire.body.TextTable;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Whether a consumer group's subscription selects a stored message. A Waystation broker returns
 * these instead of the names of a topic's groups if QUERY_TOPIC_CONSUME_BY_WHO names a message.
 * Immutable.
 */
public final class SubscriptionMatch {
    private final String group;
    private final String expression;
    private final boolean matches;
    private final boolean broadcasting;

    /**
     * Describes one subscription.
     *
     * @param expression the tag or SQL92 filter, possibly abbreviated
     */
    public SubscriptionMatch(
            String group, String expression, boolean matches, boolean broadcasting) {
        this.group = group;
        this.expression = expression;
        this.matches = matches;
        this.broadcasting = broadcasting;
    }

    /** Encodes a table from each group to two flags, 0 or 1, followed by its expression. */
    public static byte[] encode(List<SubscriptionMatch> matches) {
        Map<String, String> table = new LinkedHashMap<>();
        for (SubscriptionMatch each : matches) {
            table.put(
                    each.group,
                    (each.matches ? "1" : "0") + (each.broadcasting ? "1" : "0") + each.expression);
        }
        return TextTable.encode(table);
    }

    /** Decodes a response. That of RocketMQ or an earlier release has no table, and yields none. */
    public static List<SubscriptionMatch> decode(byte[] body) {
        List<SubscriptionMatch> matches = new ArrayList<>();
        TextTable.decode(body)
                .forEach((group, value) ->
                        matches.add(
                                new SubscriptionMatch(
                                        group,
                                        value.substring(2),
                                        value.charAt(0) == '1',
                                        value.charAt(1) == '1')));
        return matches;
    }

    public String group() {
        return group;
    }

    public String expression() {
        return expression;
    }

    public boolean matches() {
        return matches;
    }

    /** Returns whether the members keep their own offsets, so that the broker's mean nothing. */
    public boolean isBroadcasting() {
        return broadcasting;
    }
}
