package io.waystation.broker.group.state;

import io.waystation.broker.group.format.PopCodec;
import io.waystation.broker.group.format.PopDelivery;
import io.waystation.broker.group.format.PopHolder;
import io.waystation.broker.group.format.PopReceipt;
import io.waystation.broker.group.format.QueueKey;
import io.waystation.broker.group.format.RequestMode;
import io.waystation.broker.group.format.StateKeys;
import io.waystation.internal.store.StateChanges;
import io.waystation.internal.store.StateTable;
import io.waystation.spi.log.EntryKind;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The applied POP state: the open deliveries and the request modes. A consumer group's offset in a
 * queue is derived from it, as the offset below which all messages are settled. Confined to the
 * group's executor, except that {@link #mode} and {@link #hasPosition} may be called on any thread.
 */
public final class PopState {
    private final OffsetSink offsets;
    private final Map<QueueKey, PopQueue> queues = new ConcurrentHashMap<>();
    private final Map<ModeKey, RequestMode> modes = new ConcurrentHashMap<>();
    private final PopSchedule schedule = new PopSchedule();
    private int deliveryCount;
    private Listener listener = (key, isReset) -> {};

    /**
     * A listener that is notified when a log entry being applied changes the open POP deliveries of
     * a queue.
     */
    public interface Listener {
        void changed(QueueKey key, boolean isReset);
    }

    /** Receives the consumer offsets derived from the POP state. */
    interface OffsetSink {
        void put(QueueKey key, long offset, StateChanges changes);
    }

    private record ModeKey(String group, String topic) {}

    PopState(OffsetSink offsets) {
        this.offsets = offsets;
    }

    public void listen(Listener newListener) {
        listener = newListener;
    }

    /** Loads the previously applied POP state from the state table. */
    void load(StateTable table) {
        StateKeys.scan(
                table,
                StateKeys.POP_NEXT,
                (key, value) -> queue(StateKeys.queueKey(key)).next(StateKeys.number(value, 0)));
        StateKeys.scan(
                table,
                StateKeys.POP_DELIVERY,
                (key, value) -> {
                    QueueKey queue = StateKeys.queueKey(key, key.length - Long.BYTES);
                    long offset = StateKeys.number(key, key.length - Long.BYTES);
                    put(PopDelivery.decode(queue.group(), queue.queue(), offset, value));
                });
        StateKeys.scan(
                table,
                StateKeys.REQUEST_MODE,
                (key, value) -> putMode(PopCodec.mode(ByteBuffer.wrap(value))));
    }

    /**
     * Returns the expiry schedule of the open deliveries. It is active only on the master, after
     * {@link PopSchedule#start}.
     */
    public PopSchedule schedule() {
        return schedule;
    }

    public Collection<PopQueue> queues() {
        return queues.values();
    }

    public @Nullable PopQueue find(QueueKey key) {
        return queues.get(key);
    }

    /** Returns whether a consumer group has popped from a queue since its last offset commit. */
    public boolean hasPosition(QueueKey key) {
        return queues.containsKey(key);
    }

    /** Returns the number of open deliveries. */
    public int deliveryCount() {
        return deliveryCount;
    }

    /** Returns the request mode of a consumer group for a topic, or null if none is set. */
    public @Nullable RequestMode mode(String group, String topic) {
        return modes.get(new ModeKey(group, topic));
    }

    List<RequestMode> modes(String group) {
        return modes.values().stream()
                .filter(mode -> mode.group().equals(group))
                .sorted(Comparator.comparing(RequestMode::topic))
                .toList();
    }

    void apply(int kind, ByteBuffer body, StateChanges changes) {
        switch (kind) {
            case EntryKind.POP_DELIVERY ->
                    PopCodec.readDeliveries(body, new DeliveryApplier(changes));
            case EntryKind.POP_SETTLED -> {
                SettlementApplier settled = new SettlementApplier(changes);
                PopCodec.readReceipts(body, settled);
                settled.flushOffset();
            }
            case EntryKind.POP_INVISIBLE -> applyInvisible(body, changes);
            default -> applyMode(body, changes);
        }
    }

    /**
     * Discards a queue's POP position and open deliveries after an explicit offset commit. POP
     * resumes from the committed offset.
     */
    void reset(QueueKey key, StateChanges changes) {
        PopQueue queue = queues.remove(key);
        listener.changed(key, true);
        if (queue == null) {
            return;
        }
        changes.delete(StateKeys.queue(StateKeys.POP_NEXT, key.group(), key.queue()));
        for (PopDelivery delivery : queue.deliveries()) {
            schedule.remove(delivery);
            changes.delete(key(delivery.receipt()));
        }
        deliveryCount -= queue.deliveries().size();
    }

    /**
     * Removes the request modes of a deleted consumer group. Its open deliveries are kept until its
     * offsets are deleted.
     */
    void groupDeleted(String group, StateChanges changes) {
        modes.values()
                .removeIf(mode -> {
                    boolean isOfGroup = mode.group().equals(group);
                    if (isOfGroup) {
                        changes.delete(modeKey(mode));
                    }
                    return isOfGroup;
                });
    }

    private final class DeliveryApplier implements PopCodec.DeliveryVisitor {
        private final StateChanges changes;

        DeliveryApplier(StateChanges changes) {
            this.changes = changes;
        }

        @Override
        public void next(QueueKey key, long next) {
            queue(key).next(next);
            changes.put(
                    StateKeys.queue(StateKeys.POP_NEXT, key.group(), key.queue()),
                    StateKeys.number(next));
            updateOffset(key, changes);
        }

        @Override
        public void delivery(QueueKey key, long offset, PopCodec.DeliveryAttributes attributes) {
            PopDelivery before = queue(key).delivery(offset);
            int attempts = before == null ? 1 : before.attempts() + 1;
            store(PopDelivery.of(key, offset, attempts, attributes), changes);
        }
    }

    /**
     * Settles the deliveries listed in a log entry. It updates the consumer offset once for each
     * sequence of consecutive deliveries from the same queue.
     */
    private final class SettlementApplier implements PopCodec.ReceiptVisitor {
        private final StateChanges changes;
        private @Nullable QueueKey last;

        SettlementApplier(StateChanges changes) {
            this.changes = changes;
        }

        @Override
        public void accept(QueueKey key, long offset) {
            if (settle(key, offset, changes) && !key.equals(last)) {
                flushOffset();
                last = key;
            }
        }

        void flushOffset() {
            if (last != null) {
                updateOffset(last, changes);
            }
        }
    }

    private void applyInvisible(ByteBuffer body, StateChanges changes) {
        PopReceipt receipt = PopCodec.receipt(body);
        long invisibleMs = body.getLong();
        boolean suspends = body.get() != 0;
        PopQueue queue = queues.get(new QueueKey(receipt.group(), receipt.queue()));
        PopDelivery before = queue == null ? null : queue.delivery(receipt.offset());
        if (before != null) {
            store(
                    before.renewed(
                            receipt.popTimeMs(), invisibleMs, suspends, PopHolder.read(body)),
                    changes);
        }
    }

    private void applyMode(ByteBuffer body, StateChanges changes) {
        byte[] value = new byte[body.remaining()];
        body.get(body.position(), value);
        RequestMode mode = PopCodec.mode(body);
        putMode(mode);
        changes.put(modeKey(mode), value);
    }

    /**
     * Removes an open delivery.
     *
     * @return false if the message had no open delivery
     */
    private boolean settle(QueueKey key, long offset, StateChanges changes) {
        PopQueue queue = queues.get(key);
        PopDelivery delivery = queue == null ? null : queue.remove(offset);
        if (delivery == null) {
            return false;
        }
        deliveryCount--;
        schedule.remove(delivery);
        changes.delete(key(delivery.receipt()));
        return true;
    }

    private void store(PopDelivery delivery, StateChanges changes) {
        byte[] key = key(delivery.receipt());
        if (put(delivery)) {
            changes.putNew(key, delivery.encode());
        } else {
            changes.put(key, delivery.encode());
        }
    }

    /**
     * Adds or replaces an open delivery.
     *
     * @return true if the message had no open delivery before
     */
    private boolean put(PopDelivery delivery) {
        PopReceipt receipt = delivery.receipt();
        PopDelivery before = queue(new QueueKey(receipt.group(), receipt.queue())).put(delivery);
        if (before == null) {
            deliveryCount++;
        } else {
            schedule.remove(before);
        }
        if (before != null && before.receipt().equals(receipt)) {
            schedule.addSincePopTime(delivery);
        } else {
            schedule.add(delivery);
        }
        return before == null;
    }

    private void updateOffset(QueueKey key, StateChanges changes) {
        offsets.put(key, queue(key).settledTo(), changes);
        listener.changed(key, false);
    }

    private PopQueue queue(QueueKey key) {
        return queues.computeIfAbsent(key, k -> new PopQueue());
    }

    private void putMode(RequestMode mode) {
        modes.put(new ModeKey(mode.group(), mode.topic()), mode);
    }

    private static byte[] modeKey(RequestMode mode) {
        return StateKeys.named(StateKeys.REQUEST_MODE, mode.group() + '\0' + mode.topic());
    }

    private static byte[] key(PopReceipt receipt) {
        byte[] queue = StateKeys.queue(StateKeys.POP_DELIVERY, receipt.group(), receipt.queue());
        return ByteBuffer.allocate(queue.length + Long.BYTES)
                .put(queue)
                .putLong(receipt.offset())
                .array();
    }
}
