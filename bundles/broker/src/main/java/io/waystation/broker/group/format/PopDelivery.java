package io.waystation.broker.group.format;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;

/**
 * An open POP delivery: a message that was delivered to a consumer and is not settled yet. The
 * message is invisible to other consumers until the invisible time expires.
 *
 * @param invisibleMs the invisible time, counted from the POP time in the receipt
 * @param attempts the number of deliveries of the message from this queue; more than 1 only in
 *     ordered POP
 * @param isOrdered whether later messages in the queue wait until this delivery is settled
 * @param isSuspended true if the next delivery is not counted as another attempt
 * @param holder the client for which the master renews it, if any
 */
public record PopDelivery(
        PopReceipt receipt,
        long invisibleMs,
        int attempts,
        boolean isOrdered,
        boolean isSuspended,
        @Nullable PopHolder holder) {
    private static final int ORDERED = 1;
    private static final int SUSPENDED = 2;
    private static final int LENGTH = 2 * Long.BYTES + Integer.BYTES + 1;

    /** Creates the delivery of one message of a POP response. */
    public static PopDelivery of(
            QueueKey key, long offset, int attempts, PopCodec.DeliveryAttributes attributes) {
        PopReceipt receipt =
                new PopReceipt(key.group(), key.queue(), offset, attributes.popTimeMs());
        return new PopDelivery(
                receipt,
                attributes.invisibleMs(),
                attempts,
                attributes.isOrdered(),
                false,
                attributes.holder());
    }

    /** Returns a copy of this delivery with a new POP time, invisible time and holder. */
    public PopDelivery renewed(
            long popTimeMs, long newInvisibleMs, boolean suspends, @Nullable PopHolder newHolder) {
        PopReceipt next =
                new PopReceipt(receipt.group(), receipt.queue(), receipt.offset(), popTimeMs);
        return new PopDelivery(next, newInvisibleMs, attempts, isOrdered, suspends, newHolder);
    }

    /** Encodes this delivery for the state table. */
    public byte[] encode() {
        ByteBuffer out =
                ByteBuffer.allocate(LENGTH + (holder == null ? 0 : PopHolder.LENGTH))
                        .putLong(receipt.popTimeMs())
                        .putLong(invisibleMs)
                        .putInt(attempts)
                        .put((byte) ((isOrdered ? ORDERED : 0) | (isSuspended ? SUSPENDED : 0)));
        PopHolder.put(out, holder);
        return out.array();
    }

    public static PopDelivery decode(String group, long queue, long offset, byte[] value) {
        ByteBuffer in = ByteBuffer.wrap(value);
        PopReceipt receipt = new PopReceipt(group, queue, offset, in.getLong());
        long invisibleMs = in.getLong();
        int attempts = in.getInt();
        int flags = in.get();
        return new PopDelivery(
                receipt,
                invisibleMs,
                attempts,
                (flags & ORDERED) != 0,
                (flags & SUSPENDED) != 0,
                PopHolder.read(in));
    }
}
