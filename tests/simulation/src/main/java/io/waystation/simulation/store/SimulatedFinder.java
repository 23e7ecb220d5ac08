package io.waystation.simulation.store;

import io.waystation.internal.store.MessageFinder;
import io.waystation.internal.store.MessageSink;
import io.waystation.spi.log.EntryKind;

import java.nio.ByteBuffer;
import java.util.Map;
import java.util.NavigableMap;
import java.util.function.Consumer;
import java.util.function.LongPredicate;

/**
 * Looks up messages in the simulated store. It finds only messages that have been applied and that
 * retention has not deleted.
 */
final class SimulatedFinder implements MessageFinder {
    private final Tables tables;

    SimulatedFinder(Tables tables) {
        this.tables = tables;
    }

    @Override
    public boolean at(long position, MessageSink sink) {
        StoredMessage message = visible().get(position);
        if (message == null || !tables.isReadable(message)) {
            return false;
        }
        SimulatedQueueIndex.deliver(message, sink);
        return true;
    }

    @Override
    public boolean entryAt(long position, int kind, Consumer<ByteBuffer> body) {
        Tables.OtherEntry found =
                position < tables.trimmedPosition ? null : tables.others.get(position);
        if (found == null || found.kind() != kind) {
            return false;
        }
        body.accept(found.body().duplicate());
        return true;
    }

    @Override
    public void byKey(long keyHash, long fromMs, long toMs, LongPredicate position) {
        for (StoredMessage message : visible().descendingMap().values()) {
            boolean isMatch =
                    message.hasKey(keyHash)
                            && message.storeTimeMs() >= fromMs
                            && message.storeTimeMs() <= toMs;
            if (isMatch && !position.test(message.position())) {
                return;
            }
        }
    }

    @Override
    public long earliestStoreTimeMs() {
        NavigableMap<Long, StoredMessage> messages = visible();
        return messages.isEmpty() ? -1 : messages.firstEntry().getValue().storeTimeMs();
    }

    @Override
    public long positionAt(long timeMs) {
        return tables
                .others
                .subMap(tables.trimmedPosition, Math.max(tables.trimmedPosition, messageAt(timeMs)))
                .entrySet()
                .stream()
                .filter(each ->
                        each.getValue().kind() == EntryKind.JMS_PAYLOAD
                                && each.getValue().storeTimeMs() >= timeMs)
                .map(Map.Entry::getKey)
                .findFirst()
                .orElseGet(() -> messageAt(timeMs));
    }

    private long messageAt(long timeMs) {
        for (StoredMessage message : visible().values()) {
            if (message.storeTimeMs() >= timeMs) {
                return message.position();
            }
        }
        return tables.appliedPosition;
    }

    @Override
    public long positionKeeping(long bytesMax) {
        Long found = visible().ceilingKey(tables.appliedPosition - bytesMax);
        boolean fits = tables.appliedPosition - tables.trimmedPosition <= bytesMax;
        return found != null ? found : fits ? tables.trimmedPosition : tables.appliedPosition;
    }

    private NavigableMap<Long, StoredMessage> visible() {
        return tables.byPosition.tailMap(tables.trimmedPosition, true);
    }
}
