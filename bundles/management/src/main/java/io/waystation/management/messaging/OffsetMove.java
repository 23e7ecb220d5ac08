package io.waystation.management.messaging;

/**
 * What a reset of offsets does to one queue.
 *
 * @param from where the group would go on now; -1: it has no offset there
 * @param to where it goes on after the reset
 */
public record OffsetMove(String topic, String brokerGroup, int queue, long from, long to) {

    /** Messages that are not consumed; negative: that are consumed again. */
    public long skipped() {
        return from < 0 ? 0 : to - from;
    }
}
