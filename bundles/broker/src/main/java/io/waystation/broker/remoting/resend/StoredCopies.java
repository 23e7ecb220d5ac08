package io.waystation.broker.remoting.resend;

import io.waystation.broker.group.format.TopicSettings;
import io.waystation.broker.group.state.GroupView;
import io.waystation.internal.store.MessageSink;
import io.waystation.wire.message.MessageProperties;
import io.waystation.wire.message.PropertyName;
import io.waystation.wire.message.StoredMessage;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/** Searches the key index for earlier copies of a message. Thread-safe; may read the disk. */
record StoredCopies(GroupView view) {
    /** Bounds the work if a producer sends every message with the same id. */
    private static final int CANDIDATES_MAX = 16;

    /**
     * A stored message.
     *
     * @param isSame the result of the caller's comparison
     */
    record Copy(int queueId, long offset, long position, boolean isSame) {}

    /** The store times to search, in epoch milliseconds and inclusive. */
    record Period(long fromMs, long toMs) {}

    /**
     * Returns the newest message with a key that the topic still has, or null.
     *
     * @param hasKey rules out the messages that share only the key's hash
     * @param isSame compares a message that has the key
     */
    @Nullable Copy newest(
            TopicSettings topic,
            long keyHash,
            Period period,
            Predicate<StoredMessage> hasKey,
            Predicate<StoredMessage> isSame) {
        List<Copy> found = new ArrayList<>();
        MessageSink collect =
                (offset, bytes) -> {
                    StoredMessage stored = new StoredMessage().wrap(bytes, bytes.position());
                    return !hasKey.test(stored)
                            || found.add(
                                    new Copy(
                                            stored.queueId(),
                                            offset,
                                            stored.physicalOffset(),
                                            isSame.test(stored)));
                };
        int[] candidates = {0};
        view.finder()
                .byKey(
                        keyHash,
                        period.fromMs,
                        period.toMs,
                        position -> {
                            view.finder().at(position, collect);
                            return ++candidates[0] < CANDIDATES_MAX;
                        });
        // The index also has other topics, and an earlier topic of this name.
        return found.stream()
                .filter(at -> view.queue(topic, at.queueId).positionFrom(at.offset) == at.position)
                .findFirst()
                .orElse(null);
    }

    /** Returns whether a stored message has an id that its producer assigned. */
    static boolean hasId(StoredMessage stored, String id) {
        return id.equals(MessageProperties.get(stored.propertiesBytes(), PropertyName.UNIQ_KEY));
    }
}
