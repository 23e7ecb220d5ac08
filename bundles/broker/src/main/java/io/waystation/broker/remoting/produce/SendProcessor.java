package io.waystation.broker.remoting.produce;

import io.waystation.broker.group.alarm.DifferingRepeats;
import io.waystation.broker.group.alarm.IgnoredProperties;
import io.waystation.broker.group.command.Refusal;
import io.waystation.broker.group.format.ConsumerGroupSettings;
import io.waystation.broker.group.format.KeyHash;
import io.waystation.broker.group.format.MessageDraft;
import io.waystation.broker.group.format.Names;
import io.waystation.broker.group.format.TopicSettings;
import io.waystation.broker.group.lifecycle.MasterQueries;
import io.waystation.broker.group.pending.PendingCommands;
import io.waystation.broker.group.produce.SendCommand;
import io.waystation.broker.group.produce.SendQueue;
import io.waystation.broker.group.site.SiteGate;
import io.waystation.broker.limits.ClientCompatibility;
import io.waystation.broker.limits.PropertyLimit;
import io.waystation.broker.rate.RateLimiter;
import io.waystation.broker.remoting.BrokerContext;
import io.waystation.broker.remoting.DeliveryTime;
import io.waystation.broker.remoting.PropertyScan;
import io.waystation.broker.remoting.Refusals;
import io.waystation.broker.remoting.TraceKeys;
import io.waystation.broker.remoting.forward.RequestForwarder;
import io.waystation.broker.remoting.resend.SendDeduplicator;
import io.waystation.broker.remoting.session.ClientSession;
import io.waystation.broker.remoting.session.ConsumerSession;
import io.waystation.broker.remoting.session.Sessions;
import io.waystation.spi.alarm.ReplicaAlarms;
import io.waystation.spi.cluster.FeatureLevel;
import io.waystation.wire.CodedMessage;
import io.waystation.wire.RemotingCommand;
import io.waystation.wire.ResponseCode;
import io.waystation.wire.WaystationRequestCode;
import io.waystation.wire.WireException;
import io.waystation.wire.header.SendRequestHeader;
import io.waystation.wire.header.SendResponseHeader;
import io.waystation.wire.message.BatchBody;
import io.waystation.wire.message.Deduplication;
import io.waystation.wire.message.MessageFormatException;
import io.waystation.wire.message.Priority;
import io.waystation.wire.message.PropertiesWriter;
import io.waystation.wire.message.PropertyName;
import io.waystation.wire.message.RecallHandle;
import io.waystation.wire.message.SysFlag;
import io.waystation.wire.net.RemotingChannel;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.zip.CRC32;

/**
 * Validates sends as far as possible without the group's state, and submits them to the engine.
 * Runs on I/O threads.
 */
public final class SendProcessor {

    private static final int CRC_MASK = 0x7FFF_FFFF;
    private static final int BATCH_MESSAGES_MAX = 16_384;

    /** The producer group of {@code mqadmin queryMsgById -s true}, whose sends are no repeats. */
    private static final String MQADMIN_RESEND_GROUP = "ReSendMsgById";

    /** The lifetime of a queue lock. Clients renew their locks every 20 s. */
    private static final long LOCK_NS = TimeUnit.SECONDS.toNanos(60);

    private final BrokerContext context;
    private final SiteGate site;
    private final SendQueue sendQueue;
    private final Sessions sessions;
    private final SendDeduplicator deduplicator;
    private final DuplicateSends duplicates;
    private final TimerCancels cancels;
    private final IgnoredProperties advice;
    private final DifferingRepeats differing;
    private final RequestForwarder forwarder;
    private final SendPacer pacer;

    /** The components of the group that sends depend on. */
    public record Parts(
            SiteGate site,
            SendQueue sends,
            PendingCommands pending,
            MasterQueries master,
            ReplicaAlarms alarms) {}

    public SendProcessor(
            BrokerContext context,
            Parts group,
            Sessions sessions,
            SendDeduplicator deduplicator,
            RequestForwarder forwarder) {
        this.context = context;
        site = group.site;
        sendQueue = group.sends;
        duplicates = new DuplicateSends(deduplicator, group.master, context.timers());
        cancels = new TimerCancels(context, group.pending);
        advice = new IgnoredProperties(group.alarms, context.clock());
        differing = new DifferingRepeats(group.alarms, context.clock());
        this.sessions = sessions;
        this.deduplicator = deduplicator;
        this.forwarder = forwarder;
        pacer = new SendPacer(context.rateLimits());
    }

    public void send(RemotingChannel channel, RemotingCommand request) {
        try {
            SendRequestHeader header = SendRequestHeader.decode(request);
            if (request.isOneWay()) {
                OneWayPacer.pace(context.rateLimits(), channel, request, header);
            }
            PendingSend pending = accept(channel, request, header);
            if (forwarder.forward(channel, request)) {
                return;
            }
            context.traffic()
                    .senders()
                    .record(
                            header.topic(),
                            header.producerGroup(),
                            channel.remoteAddress().getAddress());
            if (!header.batch()
                    && cancels.handle(channel, request, header, ClientSession.of(channel).scan())) {
                return;
            }
            // Skip deduplication at a disaster-recovery site that has been fenced, because its log
            // holds messages that the site failover has discarded.
            boolean mayCheck =
                    site.fence().readRefusal() == null
                            && !header.producerGroup().equals(MQADMIN_RESEND_GROUP);
            if (mayCheck
                    && deduplicator.respondIfDuplicate(
                            channel,
                            request,
                            header,
                            count -> context.traffic().repeated(header.topic(), count),
                            pending::respondRefused)) {
                return;
            }
            RateLimiter limiter =
                    request.isOneWay()
                            ? null
                            : context.rateLimits().ofSend(channel, request, header.topic());
            boolean hasWindow = mayCheck && hasWindow(header, pending);
            pending.retain();
            if (limiter == null) {
                store(pending, hasWindow);
            } else {
                pacer.pace(
                        limiter,
                        request,
                        pending,
                        () -> submit(channel, request, pending, hasWindow));
            }
        } catch (WireException e) {
            channel.respond(
                    SendResponseHeader.writeRefused(
                            Refusals.counted(context, request, e.response(request))));
        }
    }

    /** A send with its own key has a short window in every topic. */
    private boolean hasWindow(SendRequestHeader header, PendingSend send) {
        return (send.hasOwnKey() || deduplicator.hasWindow(header.topic()))
                && !header.producerGroup().equals(Deduplication.EXEMPT_GROUP)
                && !Names.isRetry(header.topic())
                && !Names.isDeadLetter(header.topic());
    }

    private void store(PendingSend pending, boolean hasWindow) {
        if (hasWindow) {
            duplicates.filter(pending, sendQueue::send);
        } else {
            sendQueue.send(pending);
        }
    }

    /** Submits a send that may have waited for its rate limit, while the group's state changed. */
    private void submit(
            RemotingChannel channel,
            RemotingCommand request,
            PendingSend pending,
            boolean hasWindow) {
        if (context.options().topology().isDraining()) {
            // The deletion of the group waits only for the sends that were submitted before it
            // began.
            pending.refused(
                    new Refusal(
                            Refusal.Reason.STOPPED,
                            "broker group " + context.group() + " is being deleted"));
        } else if (forwarder.forward(channel, request)) {
            pending.release();
        } else {
            store(pending, hasWindow);
        }
    }

    private PendingSend accept(
            RemotingChannel channel, RemotingCommand request, SendRequestHeader header) {
        String topic = header.topic();
        checkTopic(topic);
        int bodyBytesMax = context.rules().topics().bodyBytesMax();
        if (request.bodyLength() > bodyBytesMax) {
            throw new WireException(
                    ResponseCode.MESSAGE_ILLEGAL,
                    CodedMessage.of(
                                    "BODY_SIZE",
                                    "the body has {0} bytes, more than the {1} allowed by"
                                            + " broker.message.bytesMax",
                                    request.bodyLength(),
                                    bodyBytesMax)
                            .at("body"));
        }
        ClientSession session = ClientSession.of(channel);
        sessions.producerSessions().registerSender(channel, session, header.producerGroup());
        if (header.batch()) {
            return new PendingSend(
                    new PendingSend.Origin(channel, request, context, differing, null, null),
                    topic,
                    header,
                    batch(channel, request, header, session));
        }
        return acceptSingle(channel, request, header, session);
    }

    private PendingSend acceptSingle(
            RemotingChannel channel,
            RemotingCommand request,
            SendRequestHeader header,
            ClientSession session) {
        PropertyScan scan = session.scan().scan(header.properties());
        advise(channel, request, header, scan);
        String replyTo = scan.replyTo();
        if (replyTo != null) {
            sessions.producerSessions().requester(replyTo, channel);
        }
        MessageDraft.Half half = isHalf(header, scan) ? half(scan, header) : null;
        if (half != null || replyTo != null) {
            forwarder.expectCallback(channel, header.producerGroup(), replyTo);
        }
        long deliverAtMs = scan.isDelayed() ? deliverAtMs(scan) : DeliveryTime.NOW;
        if (half != null && deliverAtMs != DeliveryTime.NOW) {
            throw illegal("a transactional message cannot be delayed");
        }
        String topic = header.topic();
        if (Names.isRetry(topic)) {

            topic = retryTarget(topic, header);
            deliverAtMs = Names.isRetry(topic) ? deliverAtMs : DeliveryTime.NOW;
        }
        ByteBuffer properties = header.properties();
        if (replyTo != null && context.features().isEnabled(FeatureLevel.V7)) {
            properties = ReplyProcessor.addressed(properties, replyTo, channel);
        }
        if (half != null) {
            properties = committedProperties(properties, half);
            scan.scan(properties);
        } else if (deliverAtMs != DeliveryTime.NOW && scan.hasNewRelativeDelay()) {
            properties = DeliveryTime.markApplied(properties, deliverAtMs);
        }
        MessageDraft draft =
                draft(request.body().nioBuffer(), properties, topic, scan, header)
                        .flagged(header.flag(), header.sysFlag())
                        .born(header.bornTimestamp(), session.bornHost())
                        .reconsumed(header.reconsumeTimes())
                        .deliverAt(deliverAtMs)
                        .half(half);
        // A pending message keeps the usual limit on its keys.
        if (topic.equals(Names.TRACE_TOPIC) && half == null && deliverAtMs == DeliveryTime.NOW) {
            long[] keys = TraceKeys.hashes(scan.uniqueKey(), scan.keys());
            draft.keyed(keys, keys.length);
        }
        return new PendingSend(
                origin(channel, request, topic, deliverAtMs, scan), topic, header, List.of(draft));
    }

    private long deliverAtMs(PropertyScan scan) {
        return DeliveryTime.of(scan, context.clock().wallMs(), context.rules().pending());
    }

    private PendingSend.Origin origin(
            RemotingChannel channel,
            RemotingCommand request,
            String topic,
            long deliverAtMs,
            PropertyScan scan) {
        String uniqueKey = scan.uniqueKey();
        // A gateway computes the time anew when its client repeats a send with a key.
        boolean isRelative =
                deliverAtMs != DeliveryTime.NOW
                        && (scan.hasRelativeDelay()
                                || request.has(WaystationRequestCode.OWN_KEY_FIELD))
                        && ClientCompatibility.hasUniqueIds(request);
        RecallHandle recallHandle =
                deliverAtMs == DeliveryTime.NOW || uniqueKey == null
                        ? null
                        : new RecallHandle(
                                topic, context.group(), deliverAtMs, uniqueKey, isRelative);
        return new PendingSend.Origin(
                channel, request, context, differing, uniqueKey, recallHandle);
    }

    private void advise(
            RemotingChannel channel,
            RemotingCommand request,
            SendRequestHeader header,
            PropertyScan scan) {
        String ignored = scan.ignoredProperty();
        String key = scan.deduplicationProperty();
        boolean isOwnKeyEffective =
                request.has(WaystationRequestCode.OWN_KEY_FIELD) && !isHalf(header, scan);
        if (key != null && !isOwnKeyEffective && !deduplicator.hasWindow(header.topic())) {
            ignored = key;
        }
        if (scan.hasPriority() && !mayPrioritize(header, scan)) {
            ignored = Priority.PROPERTY;
        }
        // Retries and an operator's resends only repeat what a producer has sent.
        if (ignored != null
                && header.reconsumeTimes() == 0
                && !header.producerGroup().equals(Deduplication.EXEMPT_GROUP)) {
            advice.report(
                    ignored,
                    () ->
                            PendingSend.describeSender(header.producerGroup(), channel)
                                    + " sends to the topic "
                                    + header.topic());
        }
    }

    private boolean mayPrioritize(SendRequestHeader header, PropertyScan scan) {
        TopicSettings topic = context.view().topic(header.topic());
        return topic != null && topic.isPriority() && !header.batch() && !scan.hasOrderingKey();
    }

    private List<MessageDraft> batch(
            RemotingChannel channel,
            RemotingCommand request,
            SendRequestHeader header,
            ClientSession session) {
        if (Names.isRetry(header.topic())) {
            throw illegal("a batch cannot be sent to a retry topic");
        }
        List<MessageDraft> drafts = new ArrayList<>();
        try {
            BatchBody batch = new BatchBody(request.body().nioBuffer());
            while (batch.next()) {
                if (drafts.size() == BATCH_MESSAGES_MAX) {
                    throw illegal("more than " + BATCH_MESSAGES_MAX + " messages in a batch");
                }
                ByteBuffer properties = batch.properties();
                PropertyScan scan = session.scan().scan(properties);
                refuseInBatch(header, scan);
                advise(channel, request, header, scan);
                drafts.add(
                        draft(batch.body(), properties, header.topic(), scan, header)
                                .flagged(batch.flag(), header.sysFlag())
                                .born(header.bornTimestamp(), session.bornHost()));
            }
        } catch (MessageFormatException e) {
            throw illegal(String.valueOf(e.getMessage()));
        }
        if (drafts.isEmpty()) {
            throw illegal("the batch is empty");
        }
        return drafts;
    }

    private MessageDraft draft(
            ByteBuffer body,
            ByteBuffer sent,
            String topic,
            PropertyScan scan,
            SendRequestHeader header) {
        // An application may resend a message that it received by POP. Remove the old receipt,
        // because the next POP consumer would otherwise acknowledge the message with it.
        ByteBuffer properties =
                scan.hasReceipt()
                        ? new PropertiesWriter().load(sent).remove(PropertyName.POP_CK).view()
                        : sent;
        if (Names.isRetry(header.topic())
                || header.producerGroup().equals(Deduplication.EXEMPT_GROUP)) {
            // These repeat a message that was accepted, and may have used up its room since.
            properties = PropertyLimit.fit(properties);
        } else {
            PropertyLimit.check(properties, topic, context.setup().cluster());
        }
        long[] keys = scan.keyHashes(KeyHash.ofTopic(topic));
        return new MessageDraft(body, properties)
                .checked(crc(body))
                .tagged(scan.tagsHash())
                .keyed(keys, scan.keyCount())
                .withCluster(scan.hasCluster());
    }

    private void refuseInBatch(SendRequestHeader header, PropertyScan scan) {
        boolean isDelayed = scan.isDelayed() && deliverAtMs(scan) != DeliveryTime.NOW;
        if (isDelayed || isHalf(header, scan)) {
            throw illegal("messages in a batch cannot be delayed or transactional");
        }
    }

    private static boolean isHalf(SendRequestHeader header, PropertyScan scan) {
        return scan.isTransaction()
                || (header.sysFlag() & SysFlag.TRANSACTION_MASK) == SysFlag.TRANSACTION_PREPARED;
    }

    private static MessageDraft.Half half(PropertyScan scan, SendRequestHeader header) {
        String group = scan.producerGroup();
        return new MessageDraft.Half(
                group == null ? header.producerGroup() : group, immunityMs(scan.immunitySeconds()));
    }

    private static long immunityMs(@Nullable String seconds) {
        if (seconds == null) {
            return MessageDraft.Half.NO_IMMUNITY;
        }
        try {
            long value = Integer.parseInt(seconds.trim());
            return value < 0 ? MessageDraft.Half.NO_IMMUNITY : TimeUnit.SECONDS.toMillis(value);
        } catch (NumberFormatException e) {
            throw illegal(PropertyName.CHECK_IMMUNITY_SECONDS + " is not a number");
        }
    }

    /** Returns a half message's properties as consumers will see them after the commit. */
    private static ByteBuffer committedProperties(ByteBuffer properties, MessageDraft.Half half) {
        return new PropertiesWriter()
                .load(properties)
                .remove(PropertyName.TRANSACTION_PREPARED)
                .put(PropertyName.PRODUCER_GROUP, half.producerGroup())
                .view();
    }

    private static void checkTopic(String topic) {
        if (!Names.isLegalTopic(topic)) {
            throw new WireException(
                    ResponseCode.INVALID_PARAMETER,
                    "'"
                            + Names.printable(topic)
                            + "' is not a legal topic: 1 to 127 letters, digits, % | _ -");
        }
        if (!Names.mayBeSentTo(topic)) {
            throw Refusals.systemTopic(topic);
        }
    }

    /**
     * Returns the topic in which to store a message that a consumer sends directly to its retry
     * topic. After the retry limit, this is the dead-letter topic.
     */
    private String retryTarget(String topic, SendRequestHeader header) {
        String group = Names.groupOfRetryTopic(topic);
        ConsumerGroupSettings settings = context.view().group(group);
        int max = header.maxReconsumeTimes();
        if (max < 0) {
            max = settings == null ? Integer.MAX_VALUE : settings.retriesMax();
        }
        boolean isDead = header.reconsumeTimes() > max || isOrderly(group);
        return isDead ? Names.deadLetterTopic(group) : topic;
    }

    /**
     * Returns whether a consumer group consumes in order. Such consumers retry locally, and send a
     * message back only after all local retries have failed.
     */
    private boolean isOrderly(String group) {
        ConsumerSession session = sessions.consumers(group);
        return session != null && session.hasLockedSince(context.clock().monotonicNs() - LOCK_NS);
    }

    private static int crc(ByteBuffer body) {
        CRC32 crc = new CRC32();
        crc.update(body.duplicate());
        return (int) crc.getValue() & CRC_MASK;
    }

    private static WireException illegal(String message) {
        return new WireException(ResponseCode.MESSAGE_ILLEGAL, message);
    }

    /**
     * Returns the requested queue id, or {@link SendCommand#ANY_QUEUE} if it is negative, which
     * lets the broker choose.
     */
    static int queueId(SendRequestHeader header) {
        return header.queueId() < 0 ? SendCommand.ANY_QUEUE : header.queueId();
    }
}
