package io.waystation.broker.group.format;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.List;

/**
 * Encodes and decodes the bodies of POP entries. The layouts are part of the disk format. Below,
 * {@code text} is an int16 length followed by that many UTF-8 bytes.
 *
 * <pre>
 * POP_DELIVERY
 *   text   consumer group name
 *   int64  POP time in milliseconds since 1970
 *   int64  invisible time in milliseconds
 *   int8   flags: 1 = ordered
 *   int32  number of queues, each with:
 *     int64  queue identifier
 *     int64  next offset to deliver
 *     int32  number of ranges of delivered offsets, each with:
 *       int64  first offset
 *       int32  number of consecutive offsets
 *   optionally a {@link PopHolder}
 * POP_SETTLED
 *   text   consumer group name
 *   int32  number of settled deliveries, each with:
 *     int64  queue identifier
 *     int64  offset
 * POP_INVISIBLE
 *   text   consumer group name
 *   int64  queue identifier
 *   int64  offset
 *   int64  new POP time in milliseconds since 1970
 *   int64  new invisible time in milliseconds
 *   int8   1 if the next delivery does not count as an attempt, otherwise 0
 *   optionally a {@link PopHolder}
 * REQUEST_MODE
 *   text   consumer group name
 *   text   topic name
 *   int8   mode: 0 = pull, 1 = POP
 *   int32  see {@link RequestMode#sharedQueues}
 * </pre>
 */
public final class PopCodec {
    /** Maximum length of an entry body, excluding names and lists. */
    static final int FIXED_LENGTH_MAX = 64;

    private static final int RECEIPT_LENGTH = 2 * Long.BYTES;
    private static final int RUN_LENGTH = Long.BYTES + Integer.BYTES;

    /** The attributes that all deliveries of one POP response share. */
    public record DeliveryAttributes(
            String group,
            long popTimeMs,
            long invisibleMs,
            boolean isOrdered,
            @Nullable PopHolder holder) {}

    /**
     * The deliveries of one POP response from one queue.
     *
     * @param next the first offset that is not delivered yet
     * @param offsets the offsets of the delivered messages, ascending
     */
    public record Part(QueueKey key, long next, List<Long> offsets) {}

    /**
     * Receives the contents of a {@code POP_DELIVERY} entry. For each queue, {@link #next} is
     * called after its deliveries.
     */
    public interface DeliveryVisitor {
        void delivery(QueueKey key, long offset, DeliveryAttributes attributes);

        void next(QueueKey key, long next);
    }

    /**
     * Receives the consumer group, queue and offset of each delivery that a {@code POP_SETTLED}
     * entry settles.
     */
    public interface ReceiptVisitor {
        void accept(QueueKey key, long offset);
    }

    private PopCodec() {}

    public static int deliveriesLengthMax(DeliveryAttributes attributes, List<Part> parts) {
        int length = FIXED_LENGTH_MAX + EntryCodec.textLength(attributes.group);
        for (Part part : parts) {
            length += 2 * Long.BYTES + Integer.BYTES + part.offsets.size() * RUN_LENGTH;
        }
        return length;
    }

    public static void putDeliveries(
            ByteBuffer out, DeliveryAttributes attributes, List<Part> parts) {
        EntryCodec.putText(out, attributes.group);
        out.putLong(attributes.popTimeMs)
                .putLong(attributes.invisibleMs)
                .put((byte) (attributes.isOrdered ? 1 : 0))
                .putInt(parts.size());
        for (Part part : parts) {
            out.putLong(part.key.queue()).putLong(part.next);
            putRuns(out, part.offsets);
        }
        PopHolder.put(out, attributes.holder);
    }

    private static void putRuns(ByteBuffer out, List<Long> offsets) {
        int countAt = out.position();
        out.putInt(0);
        int runs = 0;
        for (int i = 0; i < offsets.size(); ) {
            long first = offsets.get(i);
            int count = 1;
            while (i + count < offsets.size() && offsets.get(i + count) == first + count) {
                count++;
            }
            out.putLong(first).putInt(count);
            i += count;
            runs++;
        }
        out.putInt(countAt, runs);
    }

    public static void readDeliveries(ByteBuffer in, DeliveryVisitor visitor) {
        String group = EntryCodec.text(in);
        DeliveryAttributes attributes =
                new DeliveryAttributes(
                        group,
                        in.getLong(),
                        in.getLong(),
                        in.get() != 0,
                        holderAfterParts(in.duplicate()));
        for (int n = in.getInt(); n > 0; n--) {
            QueueKey key = new QueueKey(group, in.getLong());
            long next = in.getLong();
            for (int runs = in.getInt(); runs > 0; runs--) {
                long first = in.getLong();
                int count = in.getInt();
                for (long offset = first; offset < first + count; offset++) {
                    visitor.delivery(key, offset, attributes);
                }
            }
            visitor.next(key, next);
        }
    }

    private static @Nullable PopHolder holderAfterParts(ByteBuffer in) {
        for (int n = in.getInt(); n > 0; n--) {
            int runs = in.position(in.position() + 2 * Long.BYTES).getInt();
            in.position(in.position() + runs * RUN_LENGTH);
        }
        return PopHolder.read(in);
    }

    public static int receiptsLength(String group, int count) {
        return EntryCodec.textLength(group) + Integer.BYTES + count * RECEIPT_LENGTH;
    }

    public static void putReceipts(ByteBuffer out, String group, List<PopReceipt> receipts) {
        EntryCodec.putText(out, group);
        out.putInt(receipts.size());
        receipts.forEach(receipt -> out.putLong(receipt.queue()).putLong(receipt.offset()));
    }

    public static void readReceipts(ByteBuffer in, ReceiptVisitor visitor) {
        String group = EntryCodec.text(in);
        for (int n = in.getInt(); n > 0; n--) {
            visitor.accept(new QueueKey(group, in.getLong()), in.getLong());
        }
    }

    public static int invisibleLength(String group) {
        return EntryCodec.textLength(group) + FIXED_LENGTH_MAX;
    }

    public static void putInvisible(ByteBuffer out, PopDelivery delivery) {
        PopReceipt receipt = delivery.receipt();
        EntryCodec.putText(out, receipt.group());
        out.putLong(receipt.queue())
                .putLong(receipt.offset())
                .putLong(receipt.popTimeMs())
                .putLong(delivery.invisibleMs())
                .put((byte) (delivery.isSuspended() ? 1 : 0));
        PopHolder.put(out, delivery.holder());
    }

    public static PopReceipt receipt(ByteBuffer in) {
        return new PopReceipt(EntryCodec.text(in), in.getLong(), in.getLong(), in.getLong());
    }

    public static int modeLength(RequestMode mode) {
        return EntryCodec.textLength(mode.group())
                + EntryCodec.textLength(mode.topic())
                + FIXED_LENGTH_MAX;
    }

    public static void putMode(ByteBuffer out, RequestMode mode) {
        EntryCodec.putText(out, mode.group());
        EntryCodec.putText(out, mode.topic());
        out.put((byte) (mode.isPop() ? 1 : 0)).putInt(mode.sharedQueues());
    }

    public static RequestMode mode(ByteBuffer in) {
        return new RequestMode(
                EntryCodec.text(in), EntryCodec.text(in), in.get() != 0, in.getInt());
    }
}
