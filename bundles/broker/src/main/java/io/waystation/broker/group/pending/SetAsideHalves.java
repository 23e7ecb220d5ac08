package io.waystation.broker.group.pending;

import io.waystation.broker.group.command.Completion;
import io.waystation.broker.group.command.CompletionBarrier;
import io.waystation.broker.group.command.Refusal;
import io.waystation.broker.group.command.Refusal.Reason;
import io.waystation.broker.group.deadletter.DeadLetterLog;
import io.waystation.broker.group.format.EntryCodec;
import io.waystation.broker.group.format.Names;
import io.waystation.broker.group.format.OffsetRanges;
import io.waystation.broker.group.format.PendingMessage.Content;
import io.waystation.broker.group.format.QueueKey;
import io.waystation.broker.group.format.StoredMessageDecoder;
import io.waystation.broker.group.format.TopicSettings;
import io.waystation.broker.group.pending.OpenTransactions.Item;
import io.waystation.broker.group.pending.OpenTransactions.Page;
import io.waystation.broker.group.produce.SendCommand;
import io.waystation.broker.group.state.PendingState;
import io.waystation.internal.call.TransactionCalls.Selection;
import io.waystation.internal.call.TransactionCalls.State;
import io.waystation.internal.store.MessageSink;
import io.waystation.internal.store.QueueIndex;
import io.waystation.spi.alarm.ReplicaAlarm;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/**
 * The half messages in {@link Names#DISCARDED_HALF_TOPIC}. Those that an operator has committed or
 * discarded are marked like processed dead letters. Confined to the group's executor.
 */
final class SetAsideHalves {
    static final String ALARM = "TRANSACTIONS_SET_ASIDE";

    /** The reserved consumer group whose offset holds the marks. */
    private static final String READER = "waystation-console";

    private static final QueueIndex.Limits STEP = new QueueIndex.Limits(128, 1 << 20, 128);

    private final OpenTransactions.Parts parts;

    /** The oldest pending message, which is read only once. */
    private long oldestPosition = -1;

    private String oldestProducerGroup = "";

    SetAsideHalves(OpenTransactions.Parts parts) {
        this.parts = parts;
    }

    private @Nullable QueueKey key() {
        TopicSettings topic = parts.view().topic(Names.DISCARDED_HALF_TOPIC);
        return topic == null ? null : new QueueKey(READER, topic.queue(0));
    }

    Page find(Selection selection) {
        QueueKey key = key();
        if (key == null) {
            return new Page(List.of(), PendingState.END);
        }
        QueueIndex queue = parts.view().queue(key.queue());
        OffsetRanges processed = parts.marks().processed(parts.view(), key);
        long from = processed.firstAbsent(queue.offsetFrom(selection.from()));
        List<Item> items = new ArrayList<>();
        MessageSink sink =
                (offset, message) -> {
                    long position = queue.positionFrom(offset);
                    if (position < selection.to() && processed.firstAbsent(offset) == offset) {
                        items.add(item(position, ByteBuffer.wrap(EntryCodec.bytes(message))));
                    }
                    return position < selection.to();
                };
        long next = queue.positionFrom(queue.read(from, STEP, _ -> true, sink).nextOffset());
        return new Page(
                items.stream()
                        .filter(item -> selection.includes(item.state(), item.producerGroup()))
                        .toList(),
                next >= selection.to() || items.isEmpty() ? PendingState.END : next);
    }

    private static Item item(long position, ByteBuffer message) {
        String producerGroup =
                Objects.requireNonNullElse(StoredMessageDecoder.property(message, "PGROUP"), "-");
        Content content = Content.ofDiscarded(message);
        return new Item(position, State.SET_ASIDE, producerGroup, content, message);
    }

    /** Commits or discards messages that {@link #find} has returned in the same task. */
    void end(List<Item> items, boolean isCommit, Completion completion) {
        QueueKey key = Objects.requireNonNull(key());
        OffsetRanges all = new OffsetRanges();
        items.forEach(item -> all.addAll(offsetOf(key, item)));
        OffsetRanges processed = parts.marks().processed(parts.view(), key);
        int rangesMax = Math.max(DeadLetterLog.RANGES_MAX, processed.after(0).ranges().size());
        if (processed.addAll(all).after(0).ranges().size() > rangesMax) {
            completion.refused(
                    new Refusal(
                            Reason.INVALID,
                            "too many older half messages are set aside: commit or discard those"
                                    + " first"));
        } else if (!isCommit) {
            parts.marks().mark(key, all, completion);
        } else if (items.stream().anyMatch(item -> item.content().topic().isEmpty())) {
            completion.refused(
                    new Refusal(
                            Reason.INVALID,
                            "a half message does not name its topic: resend it from "
                                    + Names.DISCARDED_HALF_TOPIC
                                    + ", and discard it"));
        } else {
            Completion each = new CompletionBarrier(items.size(), completion);
            items.forEach(item -> commit(key, item, each));
        }
    }

    private OffsetRanges offsetOf(QueueKey key, Item item) {
        long offset = parts.view().queue(key.queue()).offsetFrom(item.position());
        return new OffsetRanges().add(offset, offset + 1);
    }

    private void commit(QueueKey key, Item item, Completion completion) {
        Content content = item.content();
        content.markCommitted(item.position());
        TopicSettings topic = parts.view().topic(content.topic());
        if (topic == null) {
            completion.refused(
                    new Refusal(
                            Reason.TOPIC_UNKNOWN,
                            "topic " + content.topic() + " does not exist any more"));
            return;
        }
        int queueId = Math.min(content.queueId(), topic.targetQueues() - 1);
        SendCommand send =
                new SendCommand(
                        content.topic(), queueId, topic.queues(), List.of(content.draft())) {
                    @Override
                    public void committed() {
                        completion.committed();
                    }

                    @Override
                    public void refused(Refusal refusal) {
                        completion.refused(refusal);
                    }
                };
        send.setEffect(parts.marks().marking(key, offsetOf(key, item)));
        parts.sends().send(send);
    }

    void updateAlarm() {
        QueueKey key = key();
        Map<Long, Long> pending =
                key == null
                        ? Map.of()
                        : parts.marks()
                                .processed(parts.view(), key)
                                .complement(0, parts.view().queue(key.queue()).nextOffset())
                                .ranges();
        if (key == null || pending.isEmpty()) {
            parts.alarms().replace(ALARM, List.of());
            return;
        }
        long position =
                parts.view().queue(key.queue()).positionFrom(pending.keySet().iterator().next());
        if (position != oldestPosition) {
            oldestPosition = position;
            find(new Selection("", Set.of(State.SET_ASIDE), position, position + 1))
                    .items()
                    .forEach(item -> oldestProducerGroup = item.producerGroup());
        }
        long count =
                pending.entrySet().stream()
                        .mapToLong(each -> each.getValue() - each.getKey())
                        .sum();
        String message =
                "%d half messages are set aside and no longer checked, the oldest from producer group %s. See 'waystation transaction list'."
                        .formatted(count, oldestProducerGroup);
        parts.alarms()
                .replace(
                        ALARM,
                        List.of(new ReplicaAlarm(ALARM, oldestProducerGroup, count, message)));
    }
}
