package io.waystation.broker.remoting.admin;

import io.waystation.broker.group.command.Completion;
import io.waystation.broker.group.deadletter.SkipWriter;
import io.waystation.broker.group.format.ConsumerGroupSettings;
import io.waystation.broker.group.format.Names;
import io.waystation.broker.group.format.QueueKey;
import io.waystation.broker.group.format.TopicSettings;
import io.waystation.broker.group.metadata.ResetLog;
import io.waystation.broker.remoting.BrokerContext;
import io.waystation.broker.remoting.CallTable;
import io.waystation.broker.remoting.Responder;
import io.waystation.broker.remoting.RetryDraft;
import io.waystation.broker.remoting.admin.HeadFinder.Head;
import io.waystation.broker.remoting.consume.ResetDelivery;
import io.waystation.broker.remoting.session.ConsumerSession;
import io.waystation.broker.remoting.session.Sessions;
import io.waystation.internal.call.HeadCalls;
import io.waystation.internal.call.HeadCalls.Delay;
import io.waystation.internal.call.HeadCalls.Delays;
import io.waystation.internal.call.HeadCalls.Heads;
import io.waystation.internal.call.HeadCalls.Position;
import io.waystation.internal.call.HeadCalls.Skip;
import io.waystation.internal.call.None;
import io.waystation.wire.ResponseCode;
import io.waystation.wire.WireException;
import io.waystation.wire.body.MessageQueue;
import io.waystation.wire.message.DeadLetterCause;
import io.waystation.wire.message.PropertiesWriter;
import io.waystation.wire.message.PropertyName;
import io.waystation.wire.message.StoredMessage;

import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.stream.LongStream;

/**
 * Reports and skips the {@linkplain HeadFinder heads} of consumer groups. Runs on reader threads.
 */
public final class QueueHeadProcessor {
    /** Twice what a pull scans, after which a consumer commits past the filtered messages. */
    private static final int SCANNED_MAX = 32_768;

    /** The lower limit of the periodic search in the queues of all groups. */
    private static final int SURVEY_SCANNED_MAX = 64;

    private final BrokerContext context;
    private final Sessions sessions;
    private final BacklogProcessor backlogs;
    private final SkipWriter skips;
    private final ResetLog resets;

    public QueueHeadProcessor(
            BrokerContext context,
            Sessions sessions,
            BacklogProcessor backlogs,
            SkipWriter skips,
            ResetLog resets) {
        this.context = context;
        this.sessions = sessions;
        this.backlogs = backlogs;
        this.skips = skips;
        this.resets = resets;
    }

    public void serve(CallTable calls) {
        calls.read(HeadCalls.LIST, reader -> heads(reader.group()));
        calls.read(HeadCalls.DELAYS, _ -> delays());
        calls.serve(HeadCalls.SKIP, this::skip);
    }

    private Heads heads(String group) {
        List<Position> positions = new ArrayList<>();
        forEachHead(
                group,
                SCANNED_MAX,
                (topic, head) -> {
                    if (head.isFound()) {
                        positions.add(position(group, topic, head));
                    }
                });
        return new Heads(positions);
    }

    private Position position(String group, TopicSettings topic, Head head) {
        String consumer = consumer(group, topic.queue(head.queueId()));
        return new Position(
                topic.name(), head.queueId(), head.offset(), storedAtMs(topic, head), consumer);
    }

    private String consumer(String group, long queue) {
        ConsumerSession session = sessions.consumers(group);
        return session == null
                ? ""
                : session.readerOf(queue, context.view().lockOwner(group, queue));
    }

    private Delays delays() {
        List<Delay> delays = new ArrayList<>();
        for (ConsumerGroupSettings group : context.view().groups()) {
            long delayMs = delayMs(group.name());
            if (delayMs > 0) {
                delays.add(new Delay(group.name(), delayMs, members(group.name())));
            }
        }
        return new Delays(delays);
    }

    private long delayMs(String group) {
        long nowMs = context.clock().wallMs();
        LongStream.Builder times = LongStream.builder();
        forEachHead(group, SURVEY_SCANNED_MAX, (topic, head) -> times.add(storedAtMs(topic, head)));
        return nowMs - times.build().filter(timeMs -> timeMs > 0).min().orElse(nowMs);
    }

    private int members(String group) {
        ConsumerSession session = sessions.consumers(group);
        int members = session == null ? 0 : session.members().size();
        return members == 0 && sessions.mayLackMembers(group) ? -1 : members;
    }

    private void forEachHead(String group, int scannedMax, BiConsumer<TopicSettings, Head> action) {
        for (String name : backlogs.topicsOf(group)) {
            TopicSettings topic = context.view().topic(name);
            if (topic != null) {
                new HeadFinder(context, sessions, group, topic)
                        .findAll(scannedMax)
                        .forEach(head -> action.accept(topic, head));
            }
        }
    }

    private long storedAtMs(TopicSettings topic, Head head) {
        return BacklogProcessor.storeTime(
                context.view().queue(topic, head.queueId()), head.offset());
    }

    private void skip(Skip skip, Responder<None> responder) {
        TopicSettings topic = context.topicWithQueue(skip.topic(), skip.queueId());
        sessions.resets().checkRoom();
        responder.read(() -> {
            Head head =
                    new HeadFinder(context, sessions, skip.group(), topic)
                            .find(skip.queueId(), SCANNED_MAX)
                            .filter(found -> found.isFound() && found.offset() == skip.offset())
                            .orElse(null);
            StoredMessage message =
                    head == null
                            ? null
                            : RetryDraft.read(
                                    context.view().queue(topic, skip.queueId()), skip.offset());
            if (head == null || message == null) {
                throw new WireException(
                        ResponseCode.NO_MESSAGE, "the message is not the group's next one");
            }
            skip(skip.group(), topic, head, message, responder.with(None.NONE));
        });
    }

    private void skip(
            String group,
            TopicSettings topic,
            Head head,
            StoredMessage message,
            Completion response) {
        QueueKey key = new QueueKey(group, topic.queue(head.queueId()));
        MessageQueue queue = new MessageQueue(topic.name(), context.group(), head.queueId());
        long next = head.offset() + 1;
        ResetDelivery delivery =
                new ResetDelivery(
                        context,
                        sessions,
                        new ResetDelivery.Subject(
                                group, topic.name(), message.storeTimestamp(), true));
        // This runs only for the skip that wins, because it supersedes the queue's pending reset.
        BooleanSupplier redirect =
                () -> {
                    context.traffic().acknowledgements().reset(group, key.queue());
                    delivery.add(resets, topic, queue, next);
                    return delivery.survivesFailover();
                };
        String target = Names.deadLetterTopic(group);
        PropertiesWriter properties = RetryDraft.properties(message, DeadLetterCause.SKIPPED);
        if (context.view().hasPopPosition(group, key.queue())) {
            // The skip erases the POP position, by which a redelivery would choose its route.
            properties.put(PropertyName.FIRST_POP_TIME, Long.toString(context.clock().wallMs()));
        }
        skips.skip(
                new SkipWriter.Skip(key, head.committed(), head.offset(), redirect),
                new OrderedCopies(
                        target,
                        List.of(
                                RetryDraft.of(
                                        message, target, properties, message.reconsumeTimes())),
                        new OffsetResetProcessor.Reset(delivery, response)));
    }
}
