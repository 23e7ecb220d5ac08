package io.waystation.broker.remoting.admin;

import io.waystation.broker.group.command.Completion;
import io.waystation.broker.group.command.CompletionBarrier;
import io.waystation.broker.group.command.Reply;
import io.waystation.broker.group.deadletter.DeadLetterLog;
import io.waystation.broker.group.format.MessageDraft;
import io.waystation.broker.group.format.Names;
import io.waystation.broker.group.format.OffsetRanges;
import io.waystation.broker.group.format.QueueKey;
import io.waystation.broker.group.format.TopicSettings;
import io.waystation.broker.group.produce.SendCommand;
import io.waystation.broker.group.produce.SendQueue;
import io.waystation.broker.remoting.BrokerContext;
import io.waystation.broker.remoting.CallTable;
import io.waystation.broker.remoting.RetryDraft;
import io.waystation.broker.remoting.session.Sessions;
import io.waystation.internal.call.DeadLetterCalls;
import io.waystation.internal.call.DeadLetterCalls.Count;
import io.waystation.internal.call.DeadLetterCalls.Outcome;
import io.waystation.internal.call.DeadLetterCalls.Range;
import io.waystation.internal.call.DeadLetterCalls.Route;
import io.waystation.internal.call.None;
import io.waystation.internal.store.QueueIndex;
import io.waystation.wire.ResponseCode;
import io.waystation.wire.WireException;
import io.waystation.wire.body.ConsumerData;
import io.waystation.wire.message.Deduplication;
import io.waystation.wire.message.Priority;
import io.waystation.wire.message.PropertiesWriter;
import io.waystation.wire.message.PropertyName;
import io.waystation.wire.message.StoredMessage;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Counts and marks dead letters, and redelivers them to their consumer group. Disk reads run on
 * reader threads.
 */
public final class DeadLetterProcessor {

    /** The consumer group whose offsets mark dead letters as processed. */
    private static final String READER = Deduplication.EXEMPT_GROUP;

    private static final int BATCH_MESSAGES_MAX = 256;

    /** The size limit of a batch, which its first message may exceed. */
    private static final int BATCH_BYTES_MAX = 1 << 20;

    /** The properties that describe the failed deliveries, and must not affect the new ones. */
    private static final List<String> OBSOLETE =
            List.of(
                    PropertyName.RECONSUME_TIME,
                    PropertyName.MAX_RECONSUME_TIMES,
                    PropertyName.FIRST_POP_TIME,
                    PropertyName.POP_CK,
                    PropertyName.DLQ_CAUSE,
                    PropertyName.DLQ_ORIGIN_TOPIC,
                    PropertyName.DLQ_ORIGIN_MESSAGE_ID);

    private final BrokerContext context;
    private final SendQueue sendQueue;
    private final DeadLetterLog log;
    private final Sessions sessions;

    public DeadLetterProcessor(
            BrokerContext context, SendQueue sendQueue, DeadLetterLog log, Sessions sessions) {
        this.log = log;
        this.context = context;
        this.sendQueue = sendQueue;
        this.sessions = sessions;
    }

    public void serve(CallTable calls) {
        calls.read(DeadLetterCalls.COUNT, _ -> count());
        calls.read(
                DeadLetterCalls.PENDING,
                queue -> new DeadLetterCalls.Pending(new TreeMap<>(pending(marksKey(queue)))));
        calls.serve(
                DeadLetterCalls.MARK, (mark, reply) -> reply.read(() -> mark(mark.range(), reply)));
        calls.read(DeadLetterCalls.PREVIEW, range -> read(range).result());
        calls.serve(
                DeadLetterCalls.REDELIVER,
                (request, reply) -> reply.read(() -> redeliver(request, reply)));
    }

    private DeadLetterCalls.Counts count() {
        Map<String, Count> counts = new HashMap<>();
        for (TopicSettings topic : context.view().topics()) {
            if (Names.isDeadLetter(topic.name())) {
                counts.put(topic.name().substring(Names.DEAD_LETTER_PREFIX.length()), count(topic));
            }
        }
        return new DeadLetterCalls.Counts(counts);
    }

    private Count count(TopicSettings topic) {
        long total = 0;
        long pending = 0;
        for (int id : context.view().queues().ids(topic)) {
            QueueIndex queue = context.view().queue(topic, id);
            total += BacklogProcessor.messagesFrom(queue, 0);
            for (Map.Entry<Long, Long> range :
                    pending(new QueueKey(READER, topic.queue(id))).entrySet()) {
                pending += range.getValue() - range.getKey();
            }
        }
        return new Count(total, pending);
    }

    private Map<Long, Long> pending(QueueKey key) {
        long end = context.view().queue(key.queue()).nextOffset();
        return log.processed(context.view(), key).complement(0, end).ranges();
    }

    private void mark(Range range, Reply<None> reply) {
        QueueKey key = marksKey(range.queue());
        if (range.to() > context.view().queue(key.queue()).nextOffset()) {
            throw new WireException(
                    ResponseCode.INVALID_PARAMETER,
                    "the offset range is not in the dead-letter queue");
        }
        checkRoom(key, range.from(), range.to());
        log.mark(key, new OffsetRanges().add(range.from(), range.to()), reply.with(None.NONE));
    }

    private QueueKey marksKey(DeadLetterCalls.Queue queue) {
        String topic = Names.deadLetterTopic(queue.consumerGroup());
        return new QueueKey(READER, context.topicWithQueue(topic, queue.id()).queue(queue.id()));
    }

    private void checkRoom(QueueKey key, long from, long to) {
        OffsetRanges processed = log.processed(context.view(), key);
        int rangesMax = Math.max(DeadLetterLog.RANGES_MAX, processed.after(0).ranges().size());
        if (processed.add(from, to).after(0).ranges().size() > rangesMax) {
            throw new WireException(
                    ResponseCode.SYSTEM_ERROR,
                    "the queue has "
                            + DeadLetterLog.RANGES_MAX
                            + " separate ranges of processed dead letters: redeliver or discard the"
                            + " oldest pending ones first");
        }
    }

    /** Redelivers one batch, and marks each dead letter in the record of its copy if asked to. */
    private void redeliver(DeadLetterCalls.Redeliver request, Reply<DeadLetterCalls.Batch> reply) {
        Range range = request.range();
        Batch batch = read(range);
        QueueKey marks = request.marks() ? marksKey(range.queue()) : null;
        if (marks != null) {
            checkRoom(marks, range.from(), batch.next);
        }
        if (batch.copies.isEmpty()) {
            reply.done(batch.result());
        } else {
            batch.store(marks, reply.with(batch.result()));
        }
    }

    private Batch read(Range range) {
        String group = range.queue().consumerGroup();
        if (!Names.isLegalGroup(group)) {
            throw new WireException(
                    ResponseCode.INVALID_PARAMETER, "a redelivery needs a valid consumer group");
        }
        Batch batch = new Batch(group);
        batch.read(context.view().queue(marksKey(range.queue()).queue()), range.from(), range.to());
        return batch;
    }

    /** The dead letters of one request. Used by one thread at a time. */
    private final class Batch {
        private final String group;
        private final @Nullable ConsumerData heartbeat;
        private final Map<Target, Share> copies = new LinkedHashMap<>();
        private final List<Outcome> outcomes = new ArrayList<>();
        private long next;

        Batch(String group) {
            this.group = group;
            heartbeat = sessions.lastAnnounced(group);
        }

        void read(QueueIndex queue, long from, long to) {
            long start = Math.max(from, queue.minOffset());
            int messagesMax = Math.clamp(to - start, 1, BATCH_MESSAGES_MAX);
            next =
                    queue.read(
                                    start,
                                    new QueueIndex.Limits(
                                            messagesMax, BATCH_BYTES_MAX, messagesMax),
                                    _ -> true,
                                    (offset, message) -> {
                                        if (offset < to) {
                                            add(offset, message);
                                        }
                                        return true;
                                    })
                            .nextOffset();
            next = next > start ? Math.min(next, to) : to;
        }

        private void add(long offset, ByteBuffer message) {
            ByteBuffer bytes = ByteBuffer.allocate(message.remaining());
            StoredMessage letter =
                    new StoredMessage().wrap(bytes.put(message.duplicate()).flip(), 0);
            String origin = RedeliveryRoute.origin(letter);
            Route route = RedeliveryRoute.of(context.view(), group, heartbeat, letter);
            outcomes.add(new Outcome(origin, route, 1));
            if (!route.delivers()) {
                return;
            }
            PropertiesWriter properties = RetryDraft.properties(letter, null);
            OBSOLETE.forEach(properties::remove);
            String target = Names.retryTopic(group);
            if (route == Route.POP) {
                target = Names.popRetryTopicV2(group, origin);

                properties.put(
                        PropertyName.FIRST_POP_TIME, Long.toString(context.clock().wallMs()));
            }
            Share share =
                    copies.computeIfAbsent(
                            new Target(target, priorityOf(letter, origin)),
                            _ -> new Share(new ArrayList<>(), new OffsetRanges()));
            share.drafts.add(RetryDraft.of(letter, target, properties, 0));
            share.offsets.add(offset, offset + 1);
        }

        /** A send goes to one queue, so each priority needs its own. */
        private int priorityOf(StoredMessage letter, String origin) {
            TopicSettings topic = context.view().topic(origin);
            return topic != null
                            && topic.isPriority()
                            && letter.property(PropertyName.SHARDING_KEY) == null
                    ? Math.min(Priority.parse(letter.property(Priority.PROPERTY)), topic.queues())
                    : Priority.NONE;
        }

        DeadLetterCalls.Batch result() {
            return new DeadLetterCalls.Batch(Outcome.sum(outcomes), next);
        }

        void store(@Nullable QueueKey marks, Completion completion) {
            Completion stored = new CompletionBarrier(copies.size(), completion);
            copies.forEach((target, share) -> {
                SendCommand send = new OrderedCopies(target.topic, share.drafts, stored);
                if (marks != null) {
                    send.setEffect(log.marking(marks, share.offsets));
                }
                sendQueue.send(send);
            });
        }
    }

    private record Target(String topic, int priority) {}

    /** The copies for one target, and the offsets of their dead letters. */
    private record Share(List<MessageDraft> drafts, OffsetRanges offsets) {}
}
