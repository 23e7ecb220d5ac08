package io.waystation.broker.remoting.admin;

import io.waystation.broker.group.command.Completion;
import io.waystation.broker.group.command.CompletionBarrier;
import io.waystation.broker.group.command.Refusal;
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
import io.waystation.broker.remoting.Refusals;
import io.waystation.broker.remoting.RetryDraft;
import io.waystation.broker.remoting.session.Sessions;
import io.waystation.internal.store.QueueIndex;
import io.waystation.wire.RemotingCommand;
import io.waystation.wire.ResponseCode;
import io.waystation.wire.WireException;
import io.waystation.wire.body.ConsumerData;
import io.waystation.wire.body.TextTable;
import io.waystation.wire.message.Priority;
import io.waystation.wire.message.PropertiesWriter;
import io.waystation.wire.message.PropertyName;
import io.waystation.wire.message.StoredMessage;
import io.waystation.wire.net.RemotingChannel;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Counts and marks dead letters, and redelivers them to their consumer group. Disk reads run on
 * reader threads.
 */
public final class DeadLetterProcessor {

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

    /** Responds with each group's dead letters, and how many are pending. */
    public void count(RemotingChannel channel, RemotingCommand request) {
        String reader = request.requiredText("consumerGroup");
        context.read(
                channel,
                request,
                () -> {
                    Map<String, String> table = new HashMap<>();
                    for (TopicSettings topic : context.view().topics()) {
                        if (Names.isDeadLetter(topic.name())) {
                            table.put(
                                    topic.name().substring(Names.DEAD_LETTER_PREFIX.length()),
                                    count(topic, reader));
                        }
                    }
                    channel.respond(response(request, table));
                });
    }

    private String count(TopicSettings topic, String reader) {
        long total = 0;
        long pending = 0;
        for (int id : context.view().queues().ids(topic)) {
            QueueIndex queue = context.view().queue(topic, id);
            total += BacklogProcessor.messagesFrom(queue, 0);
            for (Map.Entry<Long, Long> range :
                    pending(new QueueKey(reader, topic.queue(id))).entrySet()) {
                pending += range.getValue() - range.getKey();
            }
        }
        return total + " " + pending;
    }

    private Map<Long, Long> pending(QueueKey key) {
        long end = context.view().queue(key.queue()).nextOffset();
        return log.processed(context.view(), key).complement(0, end).ranges();
    }

    /** Responds with the exclusive end of each range of pending offsets, by its start. */
    public void listPending(RemotingChannel channel, RemotingCommand request) {
        QueueKey key = marksKey(request);
        context.read(
                channel,
                request,
                () -> {
                    Map<String, String> table = new HashMap<>();
                    pending(key).forEach((from, to) -> table.put(from.toString(), to.toString()));
                    channel.respond(response(request, table));
                });
    }

    /** Marks an offset range as processed, and responds after the commit. */
    public void mark(RemotingChannel channel, RemotingCommand request) {
        QueueKey key = marksKey(request);
        long from = request.requiredLong("offset");
        long to = request.requiredLong("endOffset");
        if (from < 0 || to <= from || to > context.view().queue(key.queue()).nextOffset()) {
            throw new WireException(
                    ResponseCode.INVALID_PARAMETER,
                    "the offset range is empty, or not in the dead-letter queue");
        }
        context.read(
                channel,
                request,
                () -> {
                    checkRoom(key, from, to);
                    log.mark(key, new OffsetRanges().add(from, to), new Marked(channel, request));
                });
    }

    private record Marked(RemotingChannel channel, RemotingCommand request)
            implements Reply<Boolean> {
        @Override
        public void done(Boolean isMarked) {
            channel.respond(
                    request.response(ResponseCode.SUCCESS).add("marked", isMarked.booleanValue()));
        }

        @Override
        public void refused(Refusal refusal) {
            channel.respond(Refusals.response(request, refusal));
        }
    }

    private QueueKey marksKey(RemotingCommand request) {
        String reader = request.requiredText("reader");
        if (!Names.isLegalGroup(reader)) {
            throw new WireException(ResponseCode.INVALID_PARAMETER, "illegal reader group");
        }
        int queueId = request.requiredInt("queueId");
        String topic = Names.deadLetterTopic(request.requiredText("consumerGroup"));
        return new QueueKey(reader, context.topicWithQueue(topic, queueId).queue(queueId));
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

    /**
     * Redelivers one batch from the start of an offset range, and responds after its commit. If the
     * request names a reader, each dead letter is marked in the record of its copy.
     */
    public void redeliver(RemotingChannel channel, RemotingCommand request) {
        String group = request.requiredText("consumerGroup");
        int queueId = request.requiredInt("queueId");
        long from = request.requiredLong("offset");
        long to = request.requiredLong("endOffset");
        if (!Names.isLegalGroup(group) || from < 0 || to <= from) {
            throw new WireException(
                    ResponseCode.INVALID_PARAMETER,
                    "a redelivery needs a valid consumer group and an offset range that is not"
                            + " empty");
        }
        // Compare the text as the audit filter does, so that no spelling escapes the audit log.
        boolean isPreview = "true".equals(request.optionalText("preview"));
        TopicSettings topic = context.topicWithQueue(Names.deadLetterTopic(group), queueId);
        QueueKey marks = request.has("reader") ? marksKey(request) : null;
        context.read(
                channel,
                request,
                () -> {
                    Batch batch = new Batch(group);
                    batch.read(context.view().queue(topic, queueId), from, to);
                    if (marks != null) {
                        checkRoom(marks, from, batch.next);
                    }
                    if (isPreview || batch.copies.isEmpty()) {
                        channel.respond(response(request, batch.result()));
                    } else {
                        batch.store(channel, request, marks);
                    }
                });
    }

    private static RemotingCommand response(RemotingCommand request, Map<String, String> table) {
        return request.response(ResponseCode.SUCCESS).withBody(TextTable.encode(table));
    }

    /** The dead letters of one request. Used by one thread at a time. */
    private final class Batch {
        private final String group;
        private final @Nullable ConsumerData heartbeat;
        private final Map<Target, Share> copies = new LinkedHashMap<>();
        private final Map<String, Integer> outcomes = new LinkedHashMap<>();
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
            RedeliveryRoute route = RedeliveryRoute.of(context.view(), group, heartbeat, letter);
            outcomes.merge(route + " " + origin, 1, Integer::sum);
            if (route != RedeliveryRoute.PUSH && route != RedeliveryRoute.POP) {
                return;
            }
            PropertiesWriter properties = RetryDraft.properties(letter, false);
            OBSOLETE.forEach(properties::remove);
            String target = Names.retryTopic(group);
            if (route == RedeliveryRoute.POP) {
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

        Map<String, String> result() {
            Map<String, String> table = new LinkedHashMap<>();
            table.put("next", Long.toString(next));
            outcomes.forEach((outcome, count) -> table.put(outcome, count.toString()));
            return table;
        }

        void store(RemotingChannel channel, RemotingCommand request, @Nullable QueueKey marks) {
            Completion stored =
                    new CompletionBarrier(
                            copies.size(),
                            new Completion() {
                                @Override
                                public void committed() {
                                    channel.respond(response(request, result()));
                                }

                                @Override
                                public void refused(Refusal refusal) {
                                    channel.respond(Refusals.response(request, refusal));
                                }
                            });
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
