package io.waystation.broker.group.undelete;

import io.waystation.broker.group.format.Deletion;
import io.waystation.broker.group.format.EntryCodec;
import io.waystation.broker.group.format.PendingMessage;
import io.waystation.broker.group.format.TopicSettings;
import io.waystation.broker.group.state.WritableTopic;
import io.waystation.internal.store.QueueIndex;
import io.waystation.spi.WaystationException;
import io.waystation.spi.log.BatchBuilder;
import io.waystation.spi.log.EntryKind;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/**
 * Appends one slice of a successor's messages to the queues of the deleted topic of the same name.
 * Each message keeps its queue id, and so its order. Confined to the group's executor.
 */
final class SuccessorCopy {

    private static final int SLICE_BYTES = 1 << 20;
    private static final int READ_MESSAGES_MAX = 256;

    /** Byte offset of the log position within a stored message. */
    private static final int POSITION_AT = 28;

    private final UndeleteService.Parts parts;
    private final TopicSettings successor;
    private final int queues;
    private final WritableTopic target;
    private final Map<Long, Long> copiedTo;
    private int bytesLeft = SLICE_BYTES;

    SuccessorCopy(UndeleteService.Parts parts, Deletion.OfTopic deleted, TopicSettings successor) {
        this.parts = parts;
        this.successor = successor;
        queues = 1 + IntStream.of(parts.view().queues().ids(successor)).max().orElseThrow();
        copiedTo = new TreeMap<>(deleted.offsets());
        TopicSettings old = deleted.settings();
        target =
                new WritableTopic(
                        new TopicSettings(
                                old.name(),
                                old.number(),
                                Math.max(old.readQueues(), queues),
                                old.writeQueues(),
                                old.permissions(),
                                old.systemFlag(),
                                old.isOrdered()));
    }

    /**
     * Returns the deleted topic with the added queues and the offsets up to which it has copies.
     */
    Deletion.OfTopic progress() {
        return new Deletion.OfTopic(target.settings(), copiedTo);
    }

    /** Returns whether every message is copied, including those that are not applied yet. */
    boolean isComplete() {
        return IntStream.range(0, queues)
                .mapToLong(successor::queue)
                .allMatch(queue -> next(queue) >= parts.overlay().nextOffset(queue));
    }

    /** Copies the next messages, and returns whether they were the last applied ones. */
    boolean writeSlice(BatchBuilder batch) {
        // Read first: a damaged message must not leave copies in the batch without their progress.
        List<PendingMessage.Content> messages = new ArrayList<>();
        for (int id = 0; id < queues; id++) {
            read(successor.queue(id), messages);
        }
        parts.sends().account(SLICE_BYTES - bytesLeft);
        messages.forEach(
                each -> parts.sends().deliver(batch, target, each.queueId(), each.draft()));
        return bytesLeft > 0;
    }

    private void read(long queue, List<PendingMessage.Content> messages) {
        QueueIndex index = parts.view().queue(queue);
        while (bytesLeft > 0 && next(queue) < index.nextOffset()) {
            long from = next(queue);
            List<Long> positions = new ArrayList<>();
            long to =
                    index.read(
                                    from,
                                    new QueueIndex.Limits(
                                            READ_MESSAGES_MAX, bytesLeft, READ_MESSAGES_MAX),
                                    _ -> true,
                                    (_, message) ->
                                            positions.add(
                                                    message.getLong(
                                                            message.position() + POSITION_AT)))
                            .nextOffset();
            if (to <= from) {
                throw unreadable("offset " + from);
            }
            positions.forEach(position -> readEntry(position, messages));
            copiedTo.put(queue, to);
        }
    }

    /** Reads a message's log entry, which also has the hashes of its tag and keys. */
    private void readEntry(long position, List<PendingMessage.Content> messages) {
        Consumer<ByteBuffer> decode =
                body ->
                        messages.add(
                                PendingMessage.contentOf(ByteBuffer.wrap(EntryCodec.bytes(body))));
        if (!parts.view().finder().entryAt(position, EntryKind.MESSAGE, decode)) {
            throw unreadable("position " + position);
        }
        bytesLeft -= messages.getLast().length();
    }

    private long next(long queue) {
        return Math.max(copiedTo.getOrDefault(queue, 0L), parts.overlay().minOffset(queue));
    }

    private WaystationException unreadable(String place) {
        return new WaystationException(
                WaystationException.Category.ERROR,
                "the message of topic " + successor.name() + " at " + place + " cannot be read");
    }
}
