package io.waystation.management.core.connect;

import io.waystation.client.MessageCount;

/**
 * The message count and rate of a topic or a consumer group. An unknown value is -1.
 *
 * @param messages the messages stored in a topic, or the backlog of a group
 * @param perSecond the messages stored in a topic or acknowledged by a group per second, averaged
 *     over ten seconds
 * @param isComplete false if both are lower bounds, because a broker group is unknown
 */
public record Load(long messages, double perSecond, boolean isComplete) {
    /** The placeholder for a load that could not be read. */
    public static final Load UNKNOWN = new Load(-1, -1, false);

    /** Creates a load to which all broker groups have contributed. */
    public Load(long messages, double perSecond) {
        this(messages, perSecond, true);
    }

    Load partial() {
        return new Load(messages, perSecond, false);
    }

    static Load ofTopic(MessageCount count) {
        return new Load(count.messages(), count.perSecond());
    }

    static Load ofGroup(MessageCount count) {
        return count.isBroadcasting()
                ? UNKNOWN
                : new Load(count.messages(), count.acknowledgedPerSecond());
    }
}
