package io.waystation.management.connect;

/**
 * The message count and rate of a topic or a consumer group.
 *
 * @param messages the messages stored in a topic, or the backlog of a group
 * @param perSecond the messages stored in a topic or consumed by a group per second, averaged over
 *     ten seconds
 */
public record Load(long messages, double perSecond) {
    /** The placeholder for a load that could not be read. */
    public static final Load UNKNOWN = new Load(-1, -1);
}
