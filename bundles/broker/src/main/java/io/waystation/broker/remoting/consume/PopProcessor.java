package io.waystation.broker.remoting.consume;

import io.waystation.broker.filter.MessageFilter;
import io.waystation.broker.group.command.Completion;
import io.waystation.broker.group.command.CompletionBarrier;
import io.waystation.broker.group.command.Refusal;
import io.waystation.broker.group.command.Reply;
import io.waystation.broker.group.format.Names;
import io.waystation.broker.group.format.PopHolder;
import io.waystation.broker.group.format.PopReceipt;
import io.waystation.broker.group.format.QueueKey;
import io.waystation.broker.group.format.TopicSettings;
import io.waystation.broker.group.pop.PopCommand;
import io.waystation.broker.group.pop.PopCommands;
import io.waystation.broker.limits.ClientCompatibility;
import io.waystation.broker.rate.Permits;
import io.waystation.broker.rate.PollPacer;
import io.waystation.broker.remoting.BrokerContext;
import io.waystation.broker.remoting.CallTable;
import io.waystation.broker.remoting.Refusals;
import io.waystation.broker.remoting.Responder;
import io.waystation.broker.remoting.session.Sessions;
import io.waystation.internal.call.HeadCalls;
import io.waystation.internal.call.None;
import io.waystation.spi.alarm.ReplicaAlarms;
import io.waystation.wire.RemotingCommand;
import io.waystation.wire.ResponseCode;
import io.waystation.wire.WaystationRequestCode;
import io.waystation.wire.WireException;
import io.waystation.wire.body.BatchAck;
import io.waystation.wire.body.SubscriptionData;
import io.waystation.wire.header.AckRequestHeader;
import io.waystation.wire.header.FilterRule;
import io.waystation.wire.header.PopRequestHeader;
import io.waystation.wire.header.PopResponseHeader;
import io.waystation.wire.message.MessageFormatException;
import io.waystation.wire.message.PopCheck;
import io.waystation.wire.net.RemotingChannel;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/**
 * Handles POP requests, acknowledgements and changes of the invisible time. Runs on I/O threads.
 */
public final class PopProcessor {
    private static final int MESSAGES_MAX = 256;

    /**
     * The soft size limit of a response, which the last message may exceed. Clients reject frames
     * above 16 MiB.
     */
    private static final int BODY_BYTES_MAX = 4 << 20;

    private static final long INVISIBLE_MS_MAX = TimeUnit.HOURS.toMillis(12);
    private static final long WAIT_MS_MAX = 60_000;
    private static final int RECEIPTS_MAX = 4_096;
    private static final int ATTEMPT_ID_BYTES_MAX = 256;

    private final BrokerContext context;
    private final PopCommands popCommands;
    private final Sessions sessions;
    private final StandbyPops standby;
    private final PollPacer pacer;
    private final FilterChanges filters;
    private final ReplicaAlarms alarms;
    private final Runnable onHold;

    /**
     * Creates the processor.
     *
     * @param onHold called when a request is held, after which {@link #expire} must be called
     *     periodically; must not block
     */
    public PopProcessor(
            BrokerContext context,
            PopCommands popCommands,
            Sessions sessions,
            FilterChanges filters,
            ReplicaAlarms alarms,
            Runnable onHold) {
        this.filters = filters;
        this.alarms = alarms;
        this.onHold = onHold;
        this.context = context;
        this.popCommands = popCommands;
        this.sessions = sessions;
        standby = new StandbyPops(context.clock());
        pacer = new PollPacer(context.rateLimits());
    }

    public void pop(RemotingChannel channel, RemotingCommand request) {
        PopRequestHeader header = PopRequestHeader.decode(request);
        if (!Names.isLegalGroup(header.consumerGroup())) {
            throw new WireException(ResponseCode.INVALID_PARAMETER, "illegal consumer group");
        }
        TopicSettings topic = context.readable(header.consumerGroup(), header.topic());
        checkNames(header.consumerGroup(), header.topic());
        if (header.queueId() >= topic.readQueues()
                || header.queueId() < PopCommand.ANY_QUEUE
                || header.maxMsgNums() < (request.has(FilterRule.FIELD) ? 0 : 1)
                || header.invisibleMs() < 1) {
            throw new WireException(
                    ResponseCode.INVALID_PARAMETER,
                    "a POP request needs a valid queue id, a positive message count and a positive"
                            + " invisible time");
        }
        if (request.optionalBytes("attemptId").remaining() > ATTEMPT_ID_BYTES_MAX) {
            throw new WireException(
                    ResponseCode.INVALID_PARAMETER,
                    "attemptId has more than " + ATTEMPT_ID_BYTES_MAX + " bytes");
        }
        PopCommand.Parameters wanted =
                new PopCommand.Parameters(
                        header.consumerGroup(),
                        header.topic(),
                        Names.popRetryTopic(header.consumerGroup(), header.topic()),
                        header.queueId(),
                        Math.min(header.maxMsgNums(), MESSAGES_MAX),
                        channel.flow().responseBytes(BODY_BYTES_MAX),
                        Math.min(header.invisibleMs(), INVISIBLE_MS_MAX),
                        header.initMode() == 0,
                        header.order(),
                        Math.clamp(header.pollMs(), 0, WAIT_MS_MAX));
        SubscriptionData subscription =
                MessageFilter.parse(
                        header.topic(),
                        orElse(header.expressionType(), SubscriptionData.TAG),
                        orElse(header.expression(), SubscriptionData.ALL));
        MessageFilter filter = MessageFilter.of(subscription);
        PendingPop.Origin origin =
                new PendingPop.Origin(
                        channel,
                        request,
                        context,
                        () -> sessions.serves(channel, request, header.consumerGroup()),
                        queue ->
                                Optional.ofNullable(sessions.consumers(header.consumerGroup()))
                                        .ifPresent(session -> session.reads(channel, queue)),
                        holder(request),
                        start(request),
                        () -> sessions.filters(wanted.group(), wanted.topic()),
                        this::delayBlocked);
        if (filters.admit(channel, request, wanted, topic, subscription)) {
            admit(channel, new PendingPop(origin, wanted, filter, Permits.UNLIMITED));
        }
    }

    /** Responds at the next {@link #expire}, so that the client does not repeat it at once. */
    private void delayBlocked(PendingPop pop) {
        PopCommand.Parameters wanted = pop.parameters();
        sessions.filters(wanted.group(), wanted.topic())
                .reportBlocked(wanted.group(), wanted.topic(), alarms);
        standby.add(pop);
        onHold.run();
    }

    /** RocketMQ's clients cannot ask for the group's creation, so their default stands for it. */
    private static OptionalLong start(RemotingCommand request) {
        if (request.has(WaystationRequestCode.START_FIELD)) {
            return OptionalLong.of(request.requiredLong(WaystationRequestCode.START_FIELD));
        }
        return ClientCompatibility.isOwnClient(request)
                ? OptionalLong.empty()
                : OptionalLong.of(WaystationRequestCode.START_AT_CREATION);
    }

    private static @Nullable PopHolder holder(RemotingCommand request) {
        return request.has(WaystationRequestCode.HOLDER_FIELD)
                ? new PopHolder(
                        request.requiredLong(WaystationRequestCode.HOLDER_FIELD),
                        request.requiredLong(WaystationRequestCode.RESPONSE_FIELD),
                        false)
                : null;
    }

    /** Waits for the rate limit before any message is taken, so that no invisible time runs. */
    private void admit(RemotingChannel channel, PendingPop pop) {
        if (pop.isStandby()) {
            standby.add(pop);
            onHold.run();
            return;
        }
        PopCommand.Parameters wanted = pop.parameters();
        long deadlineNs =
                context.clock().monotonicNs() + TimeUnit.MILLISECONDS.toNanos(wanted.waitMs());
        Permits permits =
                pacer.acquire(
                        new PollPacer.Poll(
                                channel,
                                wanted.group(),
                                wanted.topic(),
                                wanted.messagesMax(),
                                deadlineNs),
                        later -> resume(pop, later, deadlineNs));
        if (permits != null) {
            submit(pop, permits, wanted.waitMs());
        }
    }

    private void resume(PendingPop pop, Permits permits, long deadlineNs) {
        if (pop.isStandby()) {
            // The broker began to serve another zone during the wait. The client polls again.
            permits.settle(0);
            pop.completeEmpty(false);
        } else {
            long leftNs = Math.max(0, deadlineNs - context.clock().monotonicNs());
            submit(pop, permits, TimeUnit.NANOSECONDS.toMillis(leftNs));
        }
    }

    private void submit(PendingPop pop, Permits permits, long waitMs) {
        if (permits.messages() == 0) {
            pop.completeEmpty(false);
        } else {
            popCommands.pop(pop.limitedTo(permits, waitMs));
        }
    }

    /** Responds when the consumer group has messages to pop, or when the poll times out. */
    public void notification(RemotingChannel channel, RemotingCommand request) {
        String group = consumerGroup(request);
        String topic = context.readable(group, request.requiredText("topic")).name();
        int queueId = request.requiredInt("queueId");
        if (queueId != PopCommand.ANY_QUEUE) {
            context.topicWithQueue(topic, queueId);
        }
        PopCommand.Parameters wanted =
                new PopCommand.Parameters(
                        group,
                        topic,
                        Names.popRetryTopic(group, topic),
                        queueId,
                        1,
                        1,
                        1,
                        true,
                        request.optionalBoolean("order", false),
                        Math.clamp(request.requiredLong("pollTime"), 0, WAIT_MS_MAX));
        popCommands.pop(new PendingNotification(channel, request, wanted));
    }

    /**
     * Completes the POP requests that are held because this broker serves only the consumers in
     * another zone. A request is completed once it has timed out or its own zone is served.
     */
    public void expire() {
        standby.poll();
    }

    /** Returns whether any request waits for {@link #expire}. */
    public boolean isHolding() {
        return !standby.isEmpty();
    }

    /**
     * Completes all POP requests that are held because their consumer's zone is not served. Called
     * when the broker stops.
     */
    public void close() {
        standby.close();
    }

    /**
     * Rejects a consumer group and topic whose combined names are too long for a POP retry topic.
     * This can happen with a dead-letter topic.
     */
    static void checkNames(String group, String topic) {
        if (!Names.isRetry(topic) && !Names.isLegalTopic(Names.popRetryTopic(group, topic))) {
            throw new WireException(
                    ResponseCode.INVALID_PARAMETER,
                    "the names of consumer group and topic together are too long for POP");
        }
    }

    private static String orElse(@Nullable String text, String ifEmpty) {
        return text == null || text.isEmpty() ? ifEmpty : text;
    }

    public void acknowledge(RemotingChannel channel, RemotingCommand request) {
        AckRequestHeader header = AckRequestHeader.decode(request);
        PopReceipt receipt = receipt(header, check(header));
        acknowledge(receipt.group(), List.of(receipt), Refusals.responder(channel, request));
    }

    public void acknowledgeBatch(RemotingChannel channel, RemotingCommand request) {
        Map<String, List<PopReceipt>> byGroup = new TreeMap<>();
        int count = 0;
        for (BatchAck ack : BatchAck.decode(request.bodyBytes())) {
            count += ack.count();
            if (count > RECEIPTS_MAX) {
                throw new WireException(
                        ResponseCode.INVALID_PARAMETER, "more than " + RECEIPTS_MAX + " messages");
            }
            byGroup.computeIfAbsent(ack.consumerGroup(), group -> new ArrayList<>())
                    .addAll(receipts(ack));
        }
        if (byGroup.isEmpty()) {
            throw new WireException(ResponseCode.INVALID_PARAMETER, "nothing is acknowledged");
        }
        Completion answer =
                new CompletionBarrier(byGroup.size(), Refusals.responder(channel, request));
        byGroup.forEach((group, receipts) -> acknowledge(group, receipts, answer));
    }

    private void acknowledge(String group, List<PopReceipt> receipts, Completion completion) {
        popCommands.acknowledge(
                group,
                receipts,
                new Reply<>() {
                    @Override
                    public void done(Integer settled) {
                        context.traffic().acknowledgements().acknowledged(group, settled);
                        completion.committed();
                    }

                    @Override
                    public void refused(Refusal refusal) {
                        completion.refused(refusal);
                    }
                });
    }

    public void changeInvisible(RemotingChannel channel, RemotingCommand request) {
        AckRequestHeader header = AckRequestHeader.decode(request);
        PopCheck check = check(header);
        long invisibleMs = Math.clamp(header.invisibleMs(), 0, INVISIBLE_MS_MAX);
        PopReceipt receipt = receipt(header, check);
        Reply<Long> reply =
                new Reply<>() {
                    @Override
                    public void done(Long popTimeMs) {
                        channel.respond(
                                PopResponseHeader.write(
                                        request.response(ResponseCode.SUCCESS),
                                        popTimeMs,
                                        invisibleMs,
                                        check.reviveQueue()));
                    }

                    @Override
                    public void refused(Refusal refusal) {
                        Refusals.respond(channel, request, refusal);
                    }
                };
        if (request.has(WaystationRequestCode.KEEP_RECEIPT_FIELD)) {
            popCommands.renew(receipt, invisibleMs, header.suspend(), reply);
        } else {
            popCommands.changeInvisible(receipt, invisibleMs, header.suspend(), reply);
        }
    }

    public void keep(RemotingChannel channel, RemotingCommand request) {
        popCommands.keep(
                consumerGroup(request),
                request.requiredLong(WaystationRequestCode.HOLDER_FIELD),
                request.has(WaystationRequestCode.RESPONSE_FIELD)
                        ? List.of(request.requiredLong(WaystationRequestCode.RESPONSE_FIELD))
                        : List.of(),
                Refusals.responder(channel, request));
    }

    public void serve(CallTable calls) {
        calls.serve(HeadCalls.RELEASE, this::release);
    }

    private void release(HeadCalls.Release release, Responder<None> responder) {
        long queue =
                context.topicWithQueue(release.topic(), release.queueId()).queue(release.queueId());
        popCommands.release(new QueueKey(legal(release.group()), queue), responder.with(None.NONE));
    }

    private static String consumerGroup(RemotingCommand request) {
        return legal(request.requiredText("consumerGroup"));
    }

    private static String legal(String group) {
        if (!Names.isLegalGroup(group)) {
            throw new WireException(ResponseCode.INVALID_PARAMETER, "illegal consumer group");
        }
        return group;
    }

    private static PopCheck check(AckRequestHeader header) {
        try {
            return PopCheck.decode(header.receipt());
        } catch (MessageFormatException e) {
            throw new WireException(ResponseCode.INVALID_PARAMETER, String.valueOf(e.getMessage()));
        }
    }

    private PopReceipt receipt(AckRequestHeader header, PopCheck check) {
        // Clients that do not support V2 retry topic names send the name of the original topic, so
        // derive the actual topic from the receipt.
        String name =
                Names.isRetry(header.topic())
                        ? header.topic()
                        : check.topic(header.consumerGroup(), header.topic());
        TopicSettings topic = context.topicWithQueue(name, header.queueId());
        return new PopReceipt(
                header.consumerGroup(),
                topic.queue(header.queueId()),
                header.offset(),
                check.popTimeMs());
    }

    private List<PopReceipt> receipts(BatchAck ack) {
        String name =
                switch (ack.retryMark()) {
                    case PopCheck.NORMAL -> ack.topic();
                    case PopCheck.RETRY_V2 ->
                            Names.popRetryTopicV2(ack.consumerGroup(), ack.topic());
                    default -> Names.popRetryTopic(ack.consumerGroup(), ack.topic());
                };
        long queue = context.topicWithQueue(name, ack.queueId()).queue(ack.queueId());
        List<PopReceipt> receipts = new ArrayList<>();
        for (long offset : ack.offsets()) {
            receipts.add(new PopReceipt(ack.consumerGroup(), queue, offset, ack.popTimeMs()));
        }
        return receipts;
    }
}
