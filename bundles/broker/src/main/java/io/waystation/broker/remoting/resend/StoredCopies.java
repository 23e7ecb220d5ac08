package io.waystation.broker.remoting.resend;

import io.waystation.broker.group.format.TopicSettings;
import io.waystation.broker.group.state.GroupView;
import io.waystation.spi.store.MessageSink;
import io.waystation.wire.message.StoredMessage;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/** Searches the key index for earlier copies of a message. Thread-safe; may read the disk. */
record StoredCopies(GroupView view) {
    /** Bounds the work if a producer sends every message with the same id. */
    private static final int CANDIDATES_MAX = 16;

    record Location(int queueId, long offset, long position) {}

    /** Returns the matching messages that the topic still has, the newest first. */
    List<Location> find(
            TopicSettings topic,
            long keyHash,
            long fromMs,
            long toMs,
            Predicate<StoredMessage> matches) {
        List<Location> found = new ArrayList<>();
        MessageSink collect =
                (offset, bytes) -> {
                    StoredMessage stored = new StoredMessage().wrap(bytes, bytes.position());
                    return !matches.test(stored)
                            || found.add(
                                    new Location(
                                            stored.queueId(), offset, stored.physicalOffset()));
                };
        int[] candidates = {0};
        view.finder()
                .byKey(
                        keyHash,
                        fromMs,
                        toMs,
                        position -> {
                            view.finder().at(position, collect);
                            return ++candidates[0] < CANDIDATES_MAX;
                        });
        // The index also has other topics, and an earlier topic of this name.
        found.removeIf(at -> view.queue(topic, at.queueId).positionFrom(at.offset) != at.position);
        return found;
    }
}
