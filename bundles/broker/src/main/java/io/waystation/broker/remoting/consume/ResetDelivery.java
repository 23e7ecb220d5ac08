package io.waystation.broker.remoting.consume;

import io.waystation.broker.group.format.RequestMode;
import io.waystation.broker.group.format.TopicSettings;
import io.waystation.broker.group.metadata.ResetLog;
import io.waystation.broker.remoting.BrokerContext;
import io.waystation.broker.remoting.session.ConsumerSession;
import io.waystation.broker.remoting.session.Member;
import io.waystation.broker.remoting.session.PendingReset;
import io.waystation.broker.remoting.session.Sessions;
import io.waystation.wire.Language;
import io.waystation.wire.RemotingCommand;
import io.waystation.wire.RequestCode;
import io.waystation.wire.body.MessageQueue;
import io.waystation.wire.body.ResetOffsetBody;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Propagates one offset reset to the running consumers of a group. Most consumers are redirected:
 * they receive the new offset in the response to their next pull. A push consumer for which a
 * redirect is not sufficient receives a reset request instead. Such a request pauses RocketMQ's
 * clients for ten seconds. Thread-safe once all queues have been added.
 */
public final class ResetDelivery {
    private static final int CPP = Language.number("CPP");

    /**
     * The time after which a push consumer that has not pulled is assumed to have a full buffer,
     * and is sent a reset request.
     */
    private static final long PULL_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(5);

    private final BrokerContext context;
    private final Sessions sessions;
    private final Subject subject;
    private final List<Member> members;
    private final boolean isPush;
    private final boolean isBroadcasting;
    private final Map<MessageQueue, PendingReset> resets = new LinkedHashMap<>();

    /** What a reset request tells a consumer besides the offsets. */
    public record Subject(String group, String topic, long timestampMs, boolean force) {}

    public ResetDelivery(BrokerContext context, Sessions sessions, Subject subject) {
        this.context = context;
        this.sessions = sessions;
        this.subject = subject;
        ConsumerSession session = sessions.consumers(subject.group());
        RequestMode mode = context.view().requestMode(subject.group(), subject.topic());
        // POP consumers do not track offsets, so they need no notification.
        members = session == null || (mode != null && mode.isPop()) ? List.of() : session.members();
        isPush = session != null && session.isPush();
        isBroadcasting = session != null && session.isBroadcasting();
    }

    /**
     * Continues the resets that this master has inherited in a topic, once a push consumer has
     * shown that it still uses an old offset.
     */
    static void resume(
            BrokerContext context, Sessions sessions, String group, TopicSettings topic) {
        ResetDelivery delivery =
                new ResetDelivery(
                        context,
                        sessions,
                        new Subject(group, topic.name(), context.clock().wallMs(), true));
        for (int id = 0; delivery.isPush && id < topic.readQueues(); id++) {
            PendingReset reset = sessions.resets().find(group, topic.queue(id));
            if (reset != null && reset.claimDelivery()) {
                delivery.resets.put(new MessageQueue(topic.name(), context.group(), id), reset);
            }
        }
        if (!delivery.resets.isEmpty()) {
            context.timers().schedule(PULL_TIMEOUT_NS, delivery::sendUndelivered);
        }
    }

    /**
     * Registers the reset of one queue. Must be called before the offset is written, so that no
     * stale commit can overwrite it.
     */
    public void add(ResetLog resetLog, TopicSettings topic, MessageQueue queue, long offset) {
        PendingReset reset =
                new PendingReset(
                        offset,
                        isBroadcasting ? PendingReset.Scope.EACH_MEMBER : PendingReset.Scope.GROUP,
                        members,
                        context.clock());
        if (survivesFailover()) {
            reset.whenEnded(() -> resetLog.end(subject.group(), topic.queue(queue.queueId())));
        }
        resets.put(queue, reset);
        sessions.resets().put(subject.group(), topic.queue(queue.queueId()), reset);
    }

    /**
     * Returns whether the reset is recorded in the log for the next master. Broadcasting groups are
     * excluded, because that master could not determine which members have applied the reset.
     */
    public boolean survivesFailover() {
        return !members.isEmpty() && !isBroadcasting;
    }

    public void committed() {
        resets.values().forEach(PendingReset::committed);
        if (!isPush) {
            return;
        }
        for (Member member : members) {
            // These clients need an explicit reset request. If they only received the new offset in
            // a pull response, they would keep their buffered messages or locally stored offset.
            if (isBroadcasting || member.isOwnClient() || member.language() != Language.JAVA) {
                send(member, resets);
            }
        }
        context.timers().schedule(PULL_TIMEOUT_NS, this::sendUndelivered);
    }

    public void cancel() {
        resets.values().forEach(PendingReset::cancel);
    }

    /**
     * Encodes the new offsets in the format that RocketMQ's client for the given programming
     * language expects.
     */
    private static byte[] encode(Map<MessageQueue, Long> offsets, int language) {
        ResetOffsetBody body = new ResetOffsetBody(offsets);
        return language == CPP ? body.encodeAsList() : body.encode();
    }

    private void sendUndelivered() {
        Map<MessageQueue, PendingReset> left = new LinkedHashMap<>(resets);
        left.values().removeIf(PendingReset::isDelivered);
        members.forEach(member -> send(member, left));
    }

    private void send(Member member, Map<MessageQueue, PendingReset> queues) {
        if (queues.isEmpty()) {
            return;
        }
        Map<MessageQueue, Long> offsets = new LinkedHashMap<>();
        queues.forEach((queue, reset) -> {
            reset.inform(member.channel());
            offsets.put(queue, reset.offset());
        });
        member.channel()
                .sendOneWay(
                        RemotingCommand.request(RequestCode.RESET_CONSUMER_CLIENT_OFFSET)
                                .asOneWay()
                                .add("topic", subject.topic())
                                .add("group", subject.group())
                                .add("timestamp", subject.timestampMs())
                                .add("isForce", subject.force())
                                .withBody(encode(offsets, member.language())));
    }
}
