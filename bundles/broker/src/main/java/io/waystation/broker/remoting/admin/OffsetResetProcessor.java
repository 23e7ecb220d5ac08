package io.waystation.broker.remoting.admin;

import io.waystation.broker.group.command.Completion;
import io.waystation.broker.group.command.Refusal;
import io.waystation.broker.group.format.Names;
import io.waystation.broker.group.format.TopicSettings;
import io.waystation.broker.group.metadata.OffsetCommands;
import io.waystation.broker.group.metadata.ResetLog;
import io.waystation.broker.group.state.StoredQueues;
import io.waystation.broker.remoting.BrokerContext;
import io.waystation.broker.remoting.Refusals;
import io.waystation.broker.remoting.consume.ResetDelivery;
import io.waystation.broker.remoting.session.Sessions;
import io.waystation.internal.store.QueueIndex;
import io.waystation.wire.RemotingCommand;
import io.waystation.wire.ResponseCode;
import io.waystation.wire.WireException;
import io.waystation.wire.body.MessageQueue;
import io.waystation.wire.body.ResetOffsetBody;
import io.waystation.wire.header.ResetOffsetRequestHeader;
import io.waystation.wire.net.RemotingChannel;

import org.jspecify.annotations.Nullable;

import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;

/** Resets and copies the offsets of consumer groups, for tools. Runs on reader threads. */
public final class OffsetResetProcessor {
    private static final int WHOLE_TOPIC = -1;
    private static final long NONE = -1;

    private final BrokerContext context;
    private final ResetLog resetLog;
    private final OffsetCommands offsetCommands;
    private final Sessions sessions;

    public OffsetResetProcessor(
            BrokerContext context,
            ResetLog resetLog,
            OffsetCommands offsetCommands,
            Sessions sessions) {
        this.context = context;
        this.resetLog = resetLog;
        this.offsetCommands = offsetCommands;
        this.sessions = sessions;
    }

    // Resets a consumer group's offsets to a timestamp or to an explicit offset.

    public void reset(RemotingChannel channel, RemotingCommand request) {
        ResetOffsetRequestHeader header = ResetOffsetRequestHeader.decode(request);
        TopicSettings topic =
                header.queueId() == WHOLE_TOPIC
                        ? context.topic(header.topic())
                        : context.topicWithQueue(header.topic(), header.queueId());
        checkGroup(header.group());
        sessions.resets().checkRoom();
        context.read(
                channel,
                request,
                () -> {
                    Map<Long, Long> moved = new LinkedHashMap<>();
                    Map<MessageQueue, Long> shown = new LinkedHashMap<>();
                    for (int id = 0; id < topic.readQueues(); id++) {
                        if (header.queueId() == WHOLE_TOPIC || header.queueId() == id) {
                            long target = target(header, topic, id);
                            moved.put(topic.queue(id), target);
                            context.traffic()
                                    .acknowledgements()
                                    .reset(header.group(), topic.queue(id));
                            shown.put(new MessageQueue(topic.name(), context.group(), id), target);
                        }
                    }
                    ResetDelivery delivery =
                            new ResetDelivery(
                                    context,
                                    sessions,
                                    new ResetDelivery.Subject(
                                            header.group(),
                                            header.topic(),
                                            header.timestampMs(),
                                            header.force()));
                    shown.forEach((queue, offset) -> delivery.add(resetLog, topic, queue, offset));
                    Reset reset =
                            new Reset(
                                    delivery,
                                    Refusals.responder(
                                            channel, request, new ResetOffsetBody(shown).encode()));
                    if (delivery.survivesFailover()) {
                        resetLog.begin(
                                header.group(),
                                array(moved.keySet()),
                                array(moved.values()),
                                reset);
                    } else {
                        move(header.group(), moved, reset);
                    }
                });
    }

    private long target(ResetOffsetRequestHeader header, TopicSettings topic, int queueId) {
        QueueIndex queue = context.view().queue(topic, queueId);
        if (header.offset() != NONE) {
            if (header.offset() < queue.minOffset() || header.offset() > queue.nextOffset()) {
                throw new WireException(
                        ResponseCode.SYSTEM_ERROR,
                        "queue "
                                + queueId
                                + " holds offsets "
                                + queue.minOffset()
                                + " to "
                                + queue.nextOffset()
                                + ": "
                                + header.offset()
                                + " is out of range");
            }
            return header.offset();
        }
        long target =
                header.timestampMs() < 0
                        ? queue.nextOffset()
                        : queue.offsetAt(header.timestampMs());
        StoredQueues queues = context.view().queues();
        if (header.force() || !queues.isReader(header.group(), topic)) {
            return target;
        }
        long current = context.view().offset(header.group(), topic.queue(queueId));
        return Math.min(target, current == NONE ? queue.minOffset() : current);
    }

    private void checkGroup(String group) {
        if (!Names.isLegalGroup(group)) {
            throw new WireException(ResponseCode.INVALID_PARAMETER, "illegal consumer group");
        }
        if (context.view().group(group) == null && context.view().offsets(group).isEmpty()) {
            throw new WireException(
                    ResponseCode.SUBSCRIPTION_GROUP_NOT_EXIST,
                    "consumer group " + group + " does not exist");
        }
    }

    private void move(String group, Map<Long, Long> moved, Completion completion) {
        offsetCommands.updateOffsets(
                group, array(moved.keySet()), array(moved.values()), completion);
    }

    private static long[] array(Collection<Long> numbers) {
        return numbers.stream().mapToLong(Long::longValue).toArray();
    }

    /** Informs the consumers of a reset once it is committed, and then responds. */
    record Reset(ResetDelivery delivery, Completion response) implements Completion {
        @Override
        public void committed() {
            delivery.committed();
            response.committed();
        }

        @Override
        public void refused(Refusal refusal) {
            delivery.cancel();
            response.refused(refusal);
        }
    }

    // Copies the offsets of one consumer group to another.

    public void copy(RemotingChannel channel, RemotingCommand request) {
        String from = request.requiredText("srcGroup");
        String to = request.requiredText("destGroup");
        String requestedTopic = request.optionalText("topic");
        checkGroup(from);
        if (!Names.isLegalGroup(to)) {
            throw new WireException(ResponseCode.INVALID_PARAMETER, "illegal consumer group");
        }
        Map<Long, Long> copied = new LinkedHashMap<>();
        for (TopicSettings topic : context.view().topics()) {
            if (shouldCopy(topic.name(), requestedTopic)) {
                for (int id = 0; id < topic.readQueues(); id++) {
                    long offset = context.view().offset(from, topic.queue(id));
                    if (offset != NONE) {
                        copied.put(topic.queue(id), offset);
                    }
                }
            }
        }
        move(to, copied, Refusals.responder(channel, request));
    }

    /**
     * Returns whether to copy a topic's offsets. Retry topics belong to a single consumer group, so
     * they are copied only if named explicitly.
     */
    private static boolean shouldCopy(String topic, @Nullable String requestedTopic) {
        return (requestedTopic == null || requestedTopic.isBlank())
                ? !Names.isRetry(topic)
                : topic.equals(requestedTopic);
    }
}
