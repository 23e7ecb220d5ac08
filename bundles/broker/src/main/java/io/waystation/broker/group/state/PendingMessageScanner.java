package io.waystation.broker.group.state;

import io.waystation.broker.group.format.EntryCodec;
import io.waystation.broker.group.format.PendingMessage;
import io.waystation.broker.group.format.Pins;
import io.waystation.broker.group.format.StateKeys;
import io.waystation.internal.store.GroupStore;
import io.waystation.spi.log.EntryKind;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;

/**
 * Scans the applied scheduled and half messages in a store. Not thread-safe; may block on disk
 * reads.
 */
final class PendingMessageScanner {
    private static final int SCANNED_MAX = 100_000;

    private final GroupStore store;
    private final String topic;
    private int scanned;
    private long found;

    private PendingMessageScanner(GroupStore store, String topic) {
        this.store = store;
        this.topic = topic;
    }

    /**
     * Counts the pending messages for a topic.
     *
     * @return the count, or -1 if the store has too many pending messages to scan
     */
    static long count(GroupStore store, String topic) {
        PendingMessageScanner scanner = new PendingMessageScanner(store, topic);
        byte[] prefix = Pins.pendingPrefix();
        store.state().scan(prefix, prefix, scanner::visit);
        return scanner.scanned > SCANNED_MAX ? -1 : scanner.found;
    }

    /**
     * Returns the first half message that matches the predicate, or null if there is none. Only the
     * first 100,000 half messages are examined.
     */
    static @Nullable ByteBuffer findHalf(GroupStore store, Predicate<ByteBuffer> matches) {
        List<Long> positions = new ArrayList<>();
        byte[] prefix = {StateKeys.HALF};
        store.state()
                .scan(
                        prefix,
                        prefix,
                        (key, value) ->
                                positions.add(StateKeys.due(key).position())
                                        && positions.size() < SCANNED_MAX);
        for (long position : positions) {
            PendingMessage half = message(store, StateKeys.HALF, position);
            if (half != null && matches.test(half.message())) {
                return half.message();
            }
        }
        return null;
    }

    static List<Long> positions(GroupStore store, long from, int countMax) {
        List<Long> positions = new ArrayList<>();
        store.state()
                .scan(
                        Pins.pendingPrefix(),
                        StateKeys.retained(false, from),
                        countMax,
                        (key, _) -> positions.add(StateKeys.number(key, 2)));
        return positions;
    }

    static @Nullable PendingMessage scheduledAt(GroupStore store, long position) {
        byte[] row = store.state().get(StateKeys.retained(false, position));
        return row == null || row[0] != StateKeys.TIMER ? null : message(store, row[0], position);
    }

    private boolean visit(byte[] key, byte[] value) {
        PendingMessage message = message(store, value[0], StateKeys.number(key, 2));
        if (message != null && message.content().topic().equals(topic)) {
            found++;
        }
        scanned++;
        return scanned <= SCANNED_MAX;
    }

    /** Reads the pending message at a position, or returns null if it is no longer available. */
    private static @Nullable PendingMessage message(GroupStore store, byte type, long position) {
        byte[] copy = store.state().get(StateKeys.retained(true, position));
        if (copy != null) {
            return copy.length == 0 ? null : new PendingMessage(ByteBuffer.wrap(copy));
        }
        int kind = type == StateKeys.HALF ? EntryKind.HALF : EntryKind.TIMER;
        AtomicReference<PendingMessage> read = new AtomicReference<>();
        boolean _ =
                store.finder()
                        .entryAt(
                                position,
                                kind,
                                body ->
                                        read.set(
                                                new PendingMessage(
                                                        ByteBuffer.wrap(EntryCodec.bytes(body)))));
        return read.get();
    }
}
