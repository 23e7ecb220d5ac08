package io.waystation.management.connect;

/**
 * Messages of a topic that are there and come, or of a consumer group that are left and go.
 *
 * @param messages in a topic; of a group those that it has still to consume
 * @param perSecond so many are stored in a topic, or consumed by a group, on the average of ten
 *     seconds
 */
public record Load(long messages, double perSecond) {
    /** Stands for a load that could not be read. */
    public static final Load UNKNOWN = new Load(-1, -1);
}
