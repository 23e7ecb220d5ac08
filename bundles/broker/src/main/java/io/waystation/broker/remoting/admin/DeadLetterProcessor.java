package io.waystation.broker.remoting.admin;

import io.waystation.broker.group.command.Completion;
import io.waystation.broker.group.command.CompletionBarrier;
import io.waystation.broker.group.command.Refusal;
import io.waystation.broker.group.format.MessageDraft;
import io.waystation.broker.group.format.Names;
import io.waystation.broker.group.format.TopicSettings;
import io.waystation.broker.group.produce.SendCommand;
import io.waystation.broker.group.produce.SendQueue;
import io.waystation.broker.remoting.BrokerContext;
import io.waystation.broker.remoting.Refusals;
import io.waystation.broker.remoting.RetryDraft;
import io.waystation.broker.remoting.session.Sessions;
import io.waystation.spi.store.QueueIndex;
import io.waystation.wire.RemotingCommand;
import io.waystation.wire.ResponseCode;
import io.waystation.wire.WireException;
import io.waystation.wire.body.ConsumerData;
import io.waystation.wire.body.TextTable;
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
 * Counts dead letters, and redelivers them to their consumer group. It keeps no state: the caller
 * records which of them it has processed. Disk reads run on reader threads.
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
    private final Sessions sessions;

    public DeadLetterProcessor(BrokerContext context, SendQueue sendQueue, Sessions sessions) {
        this.context = context;
        this.sendQueue = sendQueue;
        this.sessions = sessions;
    }

    /** Responds with each group's dead letters, and how many follow the reader's offsets. */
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
            long first = queue.minOffset();
            long end = queue.nextOffset();
            long mark = Math.clamp(context.view().offset(reader, topic.queue(id)), first, end);
            total += end - first - queue.holesFrom(first);
            pending += end - mark - queue.holesFrom(mark);
        }
        return total + " " + pending;
    }

    /** Redelivers one batch from the start of an offset range, and responds after its commit. */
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
        context.read(
                channel,
                request,
                () -> {
                    Batch batch = new Batch(group);
                    batch.read(context.view().queue(topic, queueId), from, to);
                    if (isPreview || batch.copies.isEmpty()) {
                        channel.respond(response(request, batch.result()));
                    } else {
                        batch.store(channel, request);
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
        private final Map<String, List<MessageDraft>> copies = new LinkedHashMap<>();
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
                                            add(message);
                                        }
                                        return true;
                                    })
                            .nextOffset();
            next = next > start ? Math.min(next, to) : to;
        }

        private void add(ByteBuffer message) {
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
                target = context.popRetryTopic(group, origin);
                // At feature level 1, POP delivers only the retries that have this property.
                properties.put(
                        PropertyName.FIRST_POP_TIME, Long.toString(context.clock().wallMs()));
            }
            copies.computeIfAbsent(target, _ -> new ArrayList<>())
                    .add(RetryDraft.of(letter, target, properties, 0));
        }

        Map<String, String> result() {
            Map<String, String> table = new LinkedHashMap<>();
            table.put("next", Long.toString(next));
            outcomes.forEach((outcome, count) -> table.put(outcome, count.toString()));
            return table;
        }

        void store(RemotingChannel channel, RemotingCommand request) {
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
            copies.forEach((topic, drafts) -> sendQueue.send(new Copies(topic, drafts, stored)));
        }
    }

    /** Writes to the first queue of a retry topic, which keeps the order of the dead letters. */
    private static final class Copies extends SendCommand {
        private final Completion completion;

        Copies(String topic, List<MessageDraft> drafts, Completion completion) {
            super(topic, 0, 1, drafts);
            this.completion = completion;
        }

        @Override
        public void committed() {
            completion.committed();
        }

        @Override
        public void refused(Refusal refusal) {
            completion.refused(refusal);
        }
    }
}
