package io.waystation.management.messaging;

/**
 * What a topic's coming to a broker group, or its going from there, amounts to.
 *
 * @param obstacle why it is not done, for people; empty: it can be, or is
 */
public record TopicMove(String topic, String group, Kind kind, String obstacle) {

    /** Which of the two it is. */
    public enum Kind {
        ADD,
        /** Nothing new is stored there; it goes when nobody has anything left to consume there. */
        REMOVE
    }

    TopicMove(String topic, String group, Kind kind) {
        this(topic, group, kind, "");
    }

    TopicMove unless(String reason) {
        return new TopicMove(topic, group, kind, reason);
    }

    public boolean isPossible() {
        return obstacle.isEmpty();
    }
}
