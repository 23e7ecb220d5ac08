package io.waystation.broker.group;

import io.waystation.spi.log.EntryKind;
import io.waystation.spi.store.GroupStore;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;

/**
 * Looks through the messages that wait for their time or for the end of their transaction, as far
 * as the store has them. For one thread, which may wait for the disk.
 */
final class WaitingMessages {
    private static final int LOOKED_AT_MAX = 100_000;

    private final GroupStore store;
    private final String topic;
    private int lookedAt;
    private long found;

    private WaitingMessages(GroupStore store, String topic) {
        this.store = store;
        this.topic = topic;
    }

    /**
     * How many are for a topic.
     *
     * @return -1 when there are too many to look at
     */
    static long count(GroupStore store, String topic) {
        WaitingMessages all = new WaitingMessages(store, topic);
        byte[] prefix = {StateKeys.RETAINED, 0};
        store.state().scan(prefix, prefix, all::look);
        return all.lookedAt > LOOKED_AT_MAX ? -1 : all.found;
    }

    /** Returns the first half message that matches, among the first 100,000, or null. */
    static @Nullable ByteBuffer findHalf(GroupStore store, Predicate<ByteBuffer> matches) {
        List<Long> positions = new ArrayList<>();
        byte[] prefix = {StateKeys.HALF};
        store.state()
                .scan(
                        prefix,
                        prefix,
                        (key, value) ->
                                positions.add(StateKeys.due(key).position())
                                        && positions.size() < LOOKED_AT_MAX);
        for (long position : positions) {
            PendingMessage half = message(store, StateKeys.HALF, position);
            if (half != null && matches.test(half.message())) {
                return half.message();
            }
        }
        return null;
    }

    private boolean look(byte[] key, byte[] value) {
        PendingMessage message = message(store, value[0], StateKeys.number(key, 2));
        if (message != null && message.content().topic().equals(topic)) {
            found++;
        }
        lookedAt++;
        return lookedAt <= LOOKED_AT_MAX;
    }

    /** Null when it was delivered meanwhile. */
    private static @Nullable PendingMessage message(GroupStore store, byte letter, long position) {
        byte[] copy = store.state().get(StateKeys.retained(true, position));
        if (copy != null) {
            return copy.length == 0 ? null : new PendingMessage(ByteBuffer.wrap(copy));
        }
        int kind = letter == StateKeys.HALF ? EntryKind.HALF : EntryKind.TIMER;
        AtomicReference<PendingMessage> read = new AtomicReference<>();
        boolean unused =
                store.finder()
                        .entryAt(
                                position,
                                kind,
                                body ->
                                        read.set(
                                                new PendingMessage(
                                                        ByteBuffer.wrap(GroupState.bytes(body)))));
        return read.get();
    }
}
