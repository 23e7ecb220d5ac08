package io.waystation.broker.group;

import io.waystation.spi.log.EntryKind;
import io.waystation.spi.store.StateChanges;
import io.waystation.spi.store.StateTable;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * What is applied of POP: which messages consumers have, and who asks by POP at all. A consumer
 * group's offset in a queue follows from it: everything before it is settled. For the executor;
 * request modes are read by any thread.
 */
final class PopState {
    private final Offsets offsets;
    private final Map<QueueKey, PopQueue> queues = new HashMap<>();
    private final Map<ModeKey, RequestMode> modes = new ConcurrentHashMap<>();
    private final PopSchedule schedule = new PopSchedule();
    private int deliveryCount;
    private Listener listener = (key, isReset) -> {};

    /** Notified while an entry is applied that changes the open deliveries of a queue. */
    interface Listener {
        void changed(QueueKey key, boolean isReset);
    }

    /** Takes the offsets of consumer groups that follow. */
    interface Offsets {
        void put(QueueKey key, long offset, StateChanges changes);
    }

    private record ModeKey(String group, String topic) {}

    PopState(Offsets offsets) {
        this.offsets = offsets;
    }

    void listen(Listener newListener) {
        listener = newListener;
    }

    /** Reads what was applied before. */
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

    // --- reading

    /** Of the master's deliveries; runs between {@link PopSchedule#start} and its end. */
    PopSchedule schedule() {
        return schedule;
    }

    Collection<PopQueue> queues() {
        return queues.values();
    }

    @Nullable PopQueue find(QueueKey key) {
        return queues.get(key);
    }

    /** Messages that consumers have now. */
    int deliveryCount() {
        return deliveryCount;
    }

    /** How a group asks for a topic's messages; null when nobody has said. */
    @Nullable RequestMode mode(String group, String topic) {
        return modes.get(new ModeKey(group, topic));
    }

    // --- applying

    void apply(int kind, ByteBuffer body, StateChanges changes) {
        switch (kind) {
            case EntryKind.POP_DELIVERY -> PopCodec.readDeliveries(body, new Given(changes));
            case EntryKind.POP_SETTLED -> {
                Settled settled = new Settled(changes);
                PopCodec.readReceipts(body, settled);
                settled.tell();
            }
            case EntryKind.POP_INVISIBLE -> applyInvisible(body, changes);
            default -> applyMode(body, changes);
        }
    }

    /** Somebody has said where a group is in a queue: POP goes on from there. */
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

    /** A consumer group is gone. Its deliveries stay as long as its offsets. */
    void groupGone(String group, StateChanges changes) {
        modes.values()
                .removeIf(
                        mode -> {
                            boolean isGone = mode.group().equals(group);
                            if (isGone) {
                                changes.delete(modeKey(mode));
                            }
                            return isGone;
                        });
    }

    private final class Given implements PopCodec.Deliveries {
        private final StateChanges changes;

        Given(StateChanges changes) {
            this.changes = changes;
        }

        @Override
        public void next(QueueKey key, long next) {
            queue(key).next(next);
            changes.put(
                    StateKeys.queue(StateKeys.POP_NEXT, key.group(), key.queue()),
                    StateKeys.number(next));
            tellOffset(key, changes);
        }

        @Override
        public void delivery(QueueKey key, long offset, PopCodec.Terms terms) {
            PopDelivery before = queue(key).delivery(offset);
            int attempts = before == null ? 1 : before.attempts() + 1;
            keep(PopDelivery.of(key, offset, attempts, terms), changes);
        }
    }

    /** Tells the offset once for all receipts of a queue that follow each other. */
    private final class Settled implements PopCodec.Receipts {
        private final StateChanges changes;
        private @Nullable QueueKey last;

        Settled(StateChanges changes) {
            this.changes = changes;
        }

        @Override
        public void accept(QueueKey key, long offset) {
            if (settle(key, offset, changes) && !key.equals(last)) {
                tell();
                last = key;
            }
        }

        void tell() {
            if (last != null) {
                tellOffset(last, changes);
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
            keep(before.again(receipt.popTimeMs(), invisibleMs, suspends), changes);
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
     * @return whether a consumer had it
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

    private void keep(PopDelivery delivery, StateChanges changes) {
        byte[] key = key(delivery.receipt());
        if (put(delivery)) {
            changes.putNew(key, delivery.encode());
        } else {
            changes.put(key, delivery.encode());
        }
    }

    /**
     * @return whether no consumer had the message before
     */
    private boolean put(PopDelivery delivery) {
        PopReceipt receipt = delivery.receipt();
        PopDelivery before = queue(new QueueKey(receipt.group(), receipt.queue())).put(delivery);
        if (before == null) {
            deliveryCount++;
        } else {
            schedule.remove(before);
        }
        schedule.add(delivery);
        return before == null;
    }

    private void tellOffset(QueueKey key, StateChanges changes) {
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
