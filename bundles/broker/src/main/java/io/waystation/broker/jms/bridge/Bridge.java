package io.waystation.broker.jms.bridge;

import io.waystation.broker.group.format.MessageDraft;
import io.waystation.broker.group.format.TopicSettings;
import io.waystation.broker.group.jms.JmsLog;
import io.waystation.broker.group.state.GroupView;
import io.waystation.broker.jms.queue.DeadLetter;
import io.waystation.broker.jms.queue.QueueStore;
import io.waystation.broker.jms.queue.QueuedMessage;
import io.waystation.broker.jms.queue.Subscription;
import io.waystation.broker.jms.queue.WorkBudget;
import io.waystation.broker.jms.store.Row;
import io.waystation.broker.jms.store.RowWriter;
import io.waystation.broker.jms.store.Table;
import io.waystation.internal.store.QueueIndex;
import io.waystation.internal.store.StateTable;
import io.waystation.wire.jms.JmsField;
import io.waystation.wire.jms.JmsFields;
import io.waystation.wire.message.StoredMessage;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/**
 * Links one JMS destination to a RocketMQ topic. An internal JMS subscription collects the messages
 * to export to the topic. For imports, the bridge stores its offset in each queue of the topic.
 */
final class Bridge {
    private static final QueueIndex.Limits SLICE = new QueueIndex.Limits(256, 1 << 20, 256);
    private static final QueueIndex.Limits ONE = new QueueIndex.Limits(1, 1, 1);

    final Subscription subscription;
    private final QueueStore store;
    private final GroupView view;
    private final Map<Long, Long> offsets = new HashMap<>();
    private boolean isDestinationFull;

    Bridge(QueueStore store, GroupView view, Subscription subscription) {
        this.store = store;
        this.view = view;
        this.subscription = subscription;
        store.rows()
                .forEach(
                        Table.IMPORT_OFFSET.key(subscription.id()),
                        row -> offsets.put(row.keyPart(1), row.number()));
    }

    String topicName() {
        return subscription.spec().key().name();
    }

    /**
     * Sets the import offsets to the end of each queue, so that existing messages are not imported.
     */
    void skipExisting() {
        queues().forEach(queue -> saveOffset(queue, view.queue(queue).nextOffset()));
    }

    void delete() {
        offsets.keySet()
                .forEach(queue ->
                        store.rows().delete(Table.IMPORT_OFFSET.key(subscription.id(), queue)));
        store.catalog().unsubscribe(subscription);
    }

    /** Returns the log position of the oldest message that has not been imported. */
    long firstNeeded(StateTable committed) {
        long[] first = {Long.MAX_VALUE};
        for (long queue : queues()) {
            read(queue, firstUnimported(committed, queue), ONE)
                    .forEach(message -> first[0] = Math.min(first[0], message.physicalOffset()));
        }
        return first[0];
    }

    /** Returns whether the topic has a message that the import has not passed. */
    boolean isImporting() {
        return queues().stream()
                .anyMatch(queue -> !read(queue, offsets.getOrDefault(queue, 0L), ONE).isEmpty());
    }

    /** Returns whether the last import stopped because the destination had no room. */
    boolean isDestinationFull() {
        return isDestinationFull;
    }

    long firstUnimported(StateTable committed, long queue) {
        Row row = Row.find(committed, Table.IMPORT_OFFSET.key(subscription.id(), queue));
        return row == null ? 0 : row.number();
    }

    /**
     * Imports a bounded batch of messages from the RocketMQ topic into the JMS destination, and
     * returns whether it made progress.
     *
     * @param publish stores a message in the destination; returns false while the destination is
     *     full
     */
    boolean importSlice(Predicate<JmsFields> publish, WorkBudget budget) {
        boolean hasProgressed = false;
        isDestinationFull = false;
        for (long queue : queues()) {
            for (StoredMessage message : read(queue, offsets.getOrDefault(queue, 0L), SLICE)) {
                if (budget.isSpent() || store.rows().isCongested()) {
                    return true;
                }
                if (!MessageMapping.isExported(message)) {
                    JmsFields envelope =
                            MessageMapping.toJms(message, subscription.destination().address());
                    budget.spend(envelope.get(JmsField.BODY).length);
                    if (!publish.test(envelope)) {
                        isDestinationFull = true;
                        return hasProgressed;
                    }
                }
                saveOffset(queue, message.queueOffset() + 1);
                store.rows().checkpoint();
                hasProgressed = true;
            }
        }
        return hasProgressed;
    }

    /**
     * Exports a bounded batch of JMS messages to the RocketMQ topic, and returns whether any
     * messages were available.
     */
    boolean exportSlice(WorkBudget budget) {
        if (subscription.counters().depth() == subscription.counters().scheduled()) {
            return false;
        }
        List<MessageDraft> drafts = new ArrayList<>();
        for (QueuedMessage message :
                store.available().from(subscription.id(), 0, SLICE.messagesMax())) {
            if (budget.isSpent()) {
                break;
            }
            budget.spend(message.bytes());
            MessageDraft draft = convert(message);
            store.queues().take(subscription, message);
            if (draft == null) {
                store.queues().deadLetter(subscription, message, DeadLetter.Reason.NOT_EXPORTABLE);
            } else {
                store.queues().remove(subscription, message);
                drafts.add(draft);
            }
        }
        store.rows().flush(new JmsLog.Export(topicName(), drafts));
        return true;
    }

    private @Nullable MessageDraft convert(QueuedMessage message) {
        byte[] encoded = store.payloads().read(message.payload());
        if (encoded == null) {
            return null;
        }
        JmsFields envelope = JmsFields.decode(encoded);
        int chunkedLength = envelope.get(JmsField.BODY_LENGTH, 0);
        if (chunkedLength > MessageMapping.BODY_BYTES_MAX) {
            return null;
        }
        ByteBuffer chunked = ByteBuffer.allocate(chunkedLength);
        for (long id : store.payloads().chunks(message.payload())) {
            byte[] chunk = store.payloads().read(id);
            if (chunk == null) {
                return null;
            }
            chunked.put(chunk);
        }
        return MessageMapping.toRocketMq(
                envelope, envelope.get(JmsField.BODY, chunked.array()), topicName());
    }

    private List<StoredMessage> read(long queue, long offset, QueueIndex.Limits limits) {
        QueueIndex index = view.queue(queue);
        List<StoredMessage> messages = new ArrayList<>();
        long next = offset;
        long previous = -1;
        // Read in a loop, because a read that reaches an offset gap can return no message.
        while (messages.isEmpty() && next < index.nextOffset() && next > previous) {
            previous = next;
            next =
                    index.read(
                                    Math.max(next, index.minOffset()),
                                    limits,
                                    tags -> true,
                                    (at, bytes) ->
                                            messages.add(
                                                    new StoredMessage()
                                                            .wrap(
                                                                    ByteBuffer.allocate(
                                                                                    bytes
                                                                                            .remaining())
                                                                            .put(bytes)
                                                                            .flip(),
                                                                    0)))
                            .nextOffset();
        }
        return messages;
    }

    private List<Long> queues() {
        TopicSettings topic = view.topic(topicName());
        return topic == null
                ? List.of()
                : IntStream.of(view.queues().ids(topic)).mapToObj(topic::queue).toList();
    }

    private void saveOffset(long queue, long offset) {
        offsets.put(queue, offset);
        store.rows()
                .put(
                        Table.IMPORT_OFFSET.key(subscription.id(), queue),
                        new RowWriter().number(offset));
    }
}
