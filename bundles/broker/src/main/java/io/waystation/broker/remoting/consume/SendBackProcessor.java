package io.waystation.broker.remoting.consume;

import io.waystation.broker.group.command.Refusal;
import io.waystation.broker.group.format.ConsumerGroupSettings;
import io.waystation.broker.group.format.MessageDraft;
import io.waystation.broker.group.format.Names;
import io.waystation.broker.group.produce.SendCommand;
import io.waystation.broker.group.produce.SendQueue;
import io.waystation.broker.limits.ClientCompatibility;
import io.waystation.broker.remoting.BrokerContext;
import io.waystation.broker.remoting.DeliveryTime;
import io.waystation.broker.remoting.Refusals;
import io.waystation.broker.remoting.RetryDraft;
import io.waystation.wire.RemotingCommand;
import io.waystation.wire.ResponseCode;
import io.waystation.wire.WireException;
import io.waystation.wire.header.SendBackRequestHeader;
import io.waystation.wire.message.DeadLetterCause;
import io.waystation.wire.message.PropertyName;
import io.waystation.wire.message.StoredMessage;
import io.waystation.wire.net.RemotingChannel;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;

/**
 * Handles messages that a consumer failed to process and sent back. They go to the consumer group's
 * retry topic after a delay or, after the group's retry limit, to its dead-letter topic. Runs on
 * reader threads.
 */
public final class SendBackProcessor {
    private static final int FIRST_LEVEL = 3;

    private final BrokerContext context;
    private final SendQueue sendQueue;

    public SendBackProcessor(BrokerContext context, SendQueue sendQueue) {
        this.context = context;
        this.sendQueue = sendQueue;
    }

    public void sendBack(RemotingChannel channel, RemotingCommand request) {
        SendBackRequestHeader header = SendBackRequestHeader.decode(request);
        if (!Names.isLegalGroup(header.group())) {
            throw new WireException(ResponseCode.INVALID_PARAMETER, "illegal consumer group");
        }
        context.read(channel, request, () -> sendBack(channel, request, header));
    }

    private void sendBack(
            RemotingChannel channel, RemotingCommand request, SendBackRequestHeader header) {
        SendCommand[] command = new SendCommand[1];
        boolean isFound =
                context.view()
                        .finder()
                        .at(
                                header.physicalOffset(),
                                (offset, message) -> {
                                    ByteBuffer copy = ByteBuffer.allocate(message.remaining());
                                    copy.put(message.duplicate()).flip();
                                    StoredMessage stored = new StoredMessage().wrap(copy, 0);
                                    if (belongsTo(header.originTopic(), stored)) {
                                        command[0] = command(channel, request, header, stored);
                                    }
                                    return true;
                                });
        if (isFound && command[0] != null) {
            sendQueue.send(command[0]);
        } else {
            ClientCompatibility.fail(
                    channel,
                    request,
                    ResponseCode.SYSTEM_ERROR,
                    "no message of that topic exists at position " + header.physicalOffset());
        }
    }

    /**
     * Returns whether a message belongs to the topic named in the request. This keeps a consumer
     * from reading other topics by log position.
     */
    private static boolean belongsTo(@Nullable String topic, StoredMessage stored) {
        return topic == null
                || topic.equals(stored.topic())
                || topic.equals(stored.property(PropertyName.RETRY_TOPIC));
    }

    private SendCommand command(
            RemotingChannel channel,
            RemotingCommand request,
            SendBackRequestHeader header,
            StoredMessage stored) {
        boolean isDead = header.delayLevel() < 0 || stored.reconsumeTimes() >= retriesMax(header);
        String topic =
                isDead ? Names.deadLetterTopic(header.group()) : Names.retryTopic(header.group());
        DeadLetterCause cause =
                header.delayLevel() < 0 ? DeadLetterCause.REJECTED : DeadLetterCause.RETRY_LIMIT;
        MessageDraft draft =
                RetryDraft.of(
                                stored,
                                topic,
                                RetryDraft.properties(stored, isDead ? cause : null),
                                stored.reconsumeTimes() + 1)
                        .deliverAt(isDead ? DeliveryTime.NOW : deliverAtMs(header, stored));
        context.traffic()
                .sentBack(
                        Objects.requireNonNullElse(header.originTopic(), stored.topic()),
                        header.group());
        int queueId = isDead ? 0 : SendCommand.ANY_QUEUE;
        return new Retry(channel, request, header.group(), topic, queueId, draft);
    }

    /**
     * Returns the time of the retry. The delay grows with each attempt, unless the consumer
     * specifies a delay level.
     */
    private long deliverAtMs(SendBackRequestHeader header, StoredMessage stored) {
        int level =
                header.delayLevel() > 0
                        ? header.delayLevel()
                        : Math.clamp(
                                (long) FIRST_LEVEL + stored.reconsumeTimes(), 1, Integer.MAX_VALUE);
        return context.clock().wallMs() + context.rules().pending().levelMs(level);
    }

    private int retriesMax(SendBackRequestHeader header) {
        if (header.maxReconsumeTimes() >= 0) {
            return header.maxReconsumeTimes();
        }
        ConsumerGroupSettings group = context.view().group(header.group());
        return group == null
                ? ConsumerGroupSettings.defaults(header.group()).retriesMax()
                : group.retriesMax();
    }

    private final class Retry extends SendCommand {
        private final String group;
        private final RemotingChannel channel;
        private final RemotingCommand request;

        Retry(
                RemotingChannel channel,
                RemotingCommand request,
                String group,
                String topic,
                int queueId,
                MessageDraft draft) {
            super(topic, queueId, 1, List.of(draft));
            this.group = group;
            this.channel = channel;
            this.request = request;
        }

        @Override
        public void committed() {
            context.traffic().acknowledgements().sentBack(group);
            channel.respond(request.response(ResponseCode.SUCCESS));
        }

        @Override
        public void refused(Refusal refusal) {
            if (Refusals.isTakenOver(channel, request, refusal)) {
                return;
            }
            ClientCompatibility.fail(
                    channel, request, Refusals.code(refusal.reason()), refusal.text());
        }
    }
}
