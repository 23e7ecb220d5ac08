package io.waystation.simulation.store;

import io.waystation.internal.store.MessageSink;
import io.waystation.internal.store.QueueIndex;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.function.IntPredicate;

/** The index of one queue's applied messages. */
final class SimulatedQueueIndex implements QueueIndex {
    private static final byte POISON_BYTE = (byte) 0xEE;

    private final Tables tables;
    private final long queue;
    private final DiskBehaviour behaviour;

    SimulatedQueueIndex(Tables tables, long queue, DiskBehaviour behaviour) {
        this.tables = tables;
        this.queue = queue;
        this.behaviour = behaviour;
    }

    @Override
    public long minOffset() {
        for (StoredMessage message : messages()) {
            if (tables.isReadable(message)) {
                return message.offset();
            }
        }
        return nextOffset();
    }

    @Override
    public long nextOffset() {
        return Math.max(end(), tables.gaps.isEmpty() ? 0 : tables.gaps.lastKey());
    }

    private long end() {
        List<StoredMessage> messages = messages();
        return messages.isEmpty() ? 0 : messages.getLast().offset() + 1;
    }

    @Override
    public @Nullable Hole holeFrom(long offset) {
        Long end = tables.gaps.higherKey(offset);
        if (end == null) {
            return null;
        }
        long start = 0;
        for (StoredMessage message : messages()) {
            if (message.offset() >= end) {
                return new Hole(start, message.offset());
            }
            start = message.offset() + 1;
        }
        return new Hole(start, nextOffset());
    }

    @Override
    public long positionFrom(long offset) {
        return messages().stream()
                .filter(message -> message.offset() >= offset && tables.isReadable(message))
                .mapToLong(StoredMessage::position)
                .findFirst()
                .orElse(Long.MAX_VALUE);
    }

    @Override
    public boolean isInMemory(long offset) {
        return behaviour.isInMemory();
    }

    @Override
    public QueueRead read(long offset, Limits limits, IntPredicate tags, MessageSink sink) {
        long next = Math.max(offset, minOffset());
        int scanned = 0;
        int count = 0;
        int bytes = 0;
        for (StoredMessage message : messages()) {
            if (message.offset() < next) {
                continue;
            }
            boolean matchesTags = tags.test(message.tagsHash());
            boolean isFull =
                    scanned == limits.scannedMax()
                            || count == limits.messagesMax()
                            || (matchesTags
                                    && count > 0
                                    && bytes + message.message().length > limits.bytesMax());
            if (isFull) {
                return new QueueRead(next, count);
            }
            scanned++;
            next = message.offset() + 1;
            if (matchesTags && deliver(message, sink)) {
                count++;
                bytes += message.message().length;
            }
        }
        return new QueueRead(next < end() ? next : Math.max(next, nextOffset()), count);
    }

    /**
     * Passes a copy of the message to the sink, and overwrites the copy afterwards. This exposes
     * sinks that keep the buffer, which is valid only during the call.
     */
    static boolean deliver(StoredMessage message, MessageSink sink) {
        byte[] bytes = message.message().clone();
        boolean isAccepted =
                sink.accept(message.offset(), ByteBuffer.wrap(bytes).asReadOnlyBuffer());
        Arrays.fill(bytes, POISON_BYTE);
        return isAccepted;
    }

    @Override
    public long offsetAt(long timeMs) {
        for (StoredMessage message : messages()) {
            if (message.storeTimeMs() >= timeMs && tables.isReadable(message)) {
                return message.offset();
            }
        }
        return nextOffset();
    }

    @Override
    public boolean isMeasured() {
        return true;
    }

    private List<StoredMessage> messages() {
        return tables.queues.getOrDefault(queue, List.of());
    }
}
