package io.waystation.management.messaging;

import io.waystation.spi.text.Text;

/**
 * The addition of a topic to a broker group, or its removal from one.
 *
 * @param obstacle the failed precondition, in human-readable form; empty if the move is possible or
 *     complete
 */
public record TopicMove(String topic, String group, Kind kind, Text obstacle) {

    /** Whether the topic is added to the broker group or removed from it. */
    public enum Kind {
        ADD,
        /**
         * Stops writes to the topic in the group, and deletes it there once it has been fully
         * consumed.
         */
        REMOVE
    }

    TopicMove(String topic, String group, Kind kind) {
        this(topic, group, kind, Text.EMPTY);
    }

    TopicMove withObstacle(Text reason) {
        return new TopicMove(topic, group, kind, reason);
    }

    public boolean isPossible() {
        return obstacle.isEmpty();
    }
}
