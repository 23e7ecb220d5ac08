package io.waystation.broker.group.retention;

import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;

/**
 * The unread messages in a part of the log.
 *
 * @param messages the number of unread messages; one that several consumer groups have not read
 *     counts once
 * @param backlogs the counts by consumer group and topic, largest first
 */
public record Unread(long messages, List<Backlog> backlogs) {
    /** No unread messages. */
    public static final Unread NONE = new Unread(0, List.of());

    private static final int NAMED_MAX = 5;

    /**
     * The number of messages in one topic that one consumer group has not read.
     *
     * @param consumerGroup empty if the topic has no consumer group
     */
    public record Backlog(String consumerGroup, String topic, long messages) {
        private String describe() {
            String reader =
                    consumerGroup.isEmpty()
                            ? "no consumer group"
                            : "consumer group " + consumerGroup;
            return messages + " in topic " + topic + " (" + reader + ")";
        }
    }

    public Unread {
        backlogs =
                backlogs.stream()
                        .sorted(
                                Comparator.comparingLong(Backlog::messages)
                                        .reversed()
                                        .thenComparing(Backlog::topic)
                                        .thenComparing(Backlog::consumerGroup))
                        .toList();
    }

    /**
     * Returns a description of the largest backlogs for an operator, or an empty string if there
     * are none.
     */
    public String describe() {
        String named =
                backlogs.stream()
                        .limit(NAMED_MAX)
                        .map(Backlog::describe)
                        .collect(Collectors.joining(", "));
        int others = backlogs.size() - NAMED_MAX;
        return others > 0 ? named + " and " + others + " smaller backlogs" : named;
    }
}
