package io.waystation.broker.remoting.consume;

import io.waystation.broker.group.command.Completion;
import io.waystation.broker.group.command.Refusal;
import io.waystation.broker.group.command.Reply;
import io.waystation.broker.group.format.Names;
import io.waystation.broker.group.format.TopicSettings;
import io.waystation.broker.group.metadata.LockCommands;
import io.waystation.broker.remoting.BrokerContext;
import io.waystation.broker.remoting.Refusals;
import io.waystation.broker.remoting.session.ConsumerSession;
import io.waystation.broker.remoting.session.Sessions;
import io.waystation.wire.RemotingCommand;
import io.waystation.wire.ResponseCode;
import io.waystation.wire.WireException;
import io.waystation.wire.body.LockBatchRequest;
import io.waystation.wire.body.LockBatchResponse;
import io.waystation.wire.body.MessageQueue;
import io.waystation.wire.net.RemotingChannel;

import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.ToIntFunction;

/** Handles the queue lock and unlock requests of orderly consumers. Runs on I/O threads. */
public final class LockProcessor {
    private static final int CLIENT_ID_CHARS_MAX = 1_024;

    private final BrokerContext context;
    private final LockCommands lockCommands;
    private final Sessions sessions;

    public LockProcessor(BrokerContext context, LockCommands lockCommands, Sessions sessions) {
        this.context = context;
        this.lockCommands = lockCommands;
        this.sessions = sessions;
    }

    public void lock(RemotingChannel channel, RemotingCommand request) {
        LockBatchRequest body = decode(request);
        ConsumerSession session = sessions.consumers(body.consumerGroup());
        if (session != null) {
            session.locked(context.clock().monotonicNs());
        }
        Map<Long, MessageQueue> queues = known(body, TopicSettings::readQueues);
        if (session != null && !sessions.serves(channel, request, body.consumerGroup())) {
            queues.keySet().forEach(queue -> session.standby().markStandby(channel, queue));
            lockCommands.unlock(
                    body.consumerGroup(),
                    body.clientId(),
                    queueIds(queues),
                    new NoLocks(channel, request));
            return;
        }
        lockCommands.lock(
                body.consumerGroup(),
                body.clientId(),
                queueIds(queues),
                new LockReply(channel, request, queues));
    }

    public void unlock(RemotingChannel channel, RemotingCommand request) {
        LockBatchRequest body = decode(request);
        // Accept queue ids beyond the topic's current queue count, because consumers also unlock
        // queues that a resize has removed.
        lockCommands.unlock(
                body.consumerGroup(),
                body.clientId(),
                queueIds(known(body, topic -> TopicSettings.QUEUES_MAX)),
                Refusals.responder(channel, request));
    }

    private static LockBatchRequest decode(RemotingCommand request) {
        LockBatchRequest body = LockBatchRequest.decode(request.bodyBytes());
        if (!Names.isLegalGroup(body.consumerGroup())
                || body.clientId().isEmpty()
                || body.clientId().length() > CLIENT_ID_CHARS_MAX) {
            throw new WireException(
                    ResponseCode.INVALID_PARAMETER, "illegal consumer group or client id");
        }
        return body;
    }

    /**
     * Returns the requested queues that exist in this broker group, keyed by their internal queue
     * id.
     */
    private Map<Long, MessageQueue> known(
            LockBatchRequest body, ToIntFunction<TopicSettings> queueCount) {
        Map<Long, MessageQueue> known = new LinkedHashMap<>();
        for (MessageQueue queue : body.queues()) {
            TopicSettings topic = context.view().topic(queue.topic());
            if (topic != null
                    && queue.brokerName().equals(context.group())
                    && queue.queueId() >= 0
                    && queue.queueId() < queueCount.applyAsInt(topic)) {
                known.put(topic.queue(queue.queueId()), queue);
            }
        }
        return known;
    }

    private static long[] queueIds(Map<Long, MessageQueue> queues) {
        return queues.keySet().stream().mapToLong(Long::longValue).toArray();
    }

    /**
     * Responds with an empty lock set once the client's queue locks have been released. It is used
     * when the client may not consume because this broker currently serves only the consumers in
     * another zone.
     */
    private record NoLocks(RemotingChannel channel, RemotingCommand request) implements Completion {

        @Override
        public void committed() {
            channel.respond(
                    request.response(ResponseCode.SUCCESS)
                            .withBody(new LockBatchResponse(Set.of()).encode()));
        }

        @Override
        public void refused(Refusal refusal) {
            Refusals.respond(channel, request, refusal);
        }
    }

    private record LockReply(
            RemotingChannel channel, RemotingCommand request, Map<Long, MessageQueue> queues)
            implements Reply<long[]> {

        @Override
        public void done(long[] held) {
            Set<MessageQueue> locked = new LinkedHashSet<>();
            for (long queue : held) {
                MessageQueue found = queues.get(queue);
                if (found != null) {
                    locked.add(found);
                }
            }
            channel.respond(
                    request.response(ResponseCode.SUCCESS)
                            .withBody(new LockBatchResponse(locked).encode()));
        }

        @Override
        public void refused(Refusal refusal) {
            Refusals.respond(channel, request, refusal);
        }
    }
}
