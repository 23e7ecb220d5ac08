package io.waystation.management.messaging;

/**
 * The effect of an offset reset on one queue. Counts exclude expired messages and offset gaps. A
 * queue without a committed offset counts as unread, as it does in the group's lag.
 *
 * @param from the committed offset, or -1 if there is none
 * @param to the offset after the reset
 * @param skipped unread messages that will not be delivered
 * @param replayed consumed messages that will be delivered again
 */
public record OffsetMove(
        String topic,
        String brokerGroup,
        int queue,
        long from,
        long to,
        long skipped,
        long replayed) {}
