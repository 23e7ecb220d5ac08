package io.waystation.broker.remoting.session;

import io.waystation.wire.RemotingCommand;
import io.waystation.wire.RequestCode;
import io.waystation.wire.ResponseCode;
import io.waystation.wire.body.BodyException;
import io.waystation.wire.body.ConsumerRunningInfo;
import io.waystation.wire.net.RemotingChannel;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Asks members what they subscribe to when they pull by an SQL92 filter newer than they have
 * announced. RocketMQ's clients leave a heartbeat out while another is sent, often in the first
 * second of a consumer's life; until the next one, half a minute later, it would get no messages.
 * Thread-safe.
 */
public final class MissedHeartbeats {
    private static final Logger LOG = LoggerFactory.getLogger(MissedHeartbeats.class);
    private static final long TIMEOUT_MS = 3_000;

    private final Sessions sessions;

    /** Those that have a question to answer. */
    private final Set<RemotingChannel> asked = ConcurrentHashMap.newKeySet();

    public MissedHeartbeats(Sessions sessions) {
        this.sessions = sessions;
    }

    /** Asks unless it has been; whoever pulls again after the answer finds its subscription. */
    public void ask(RemotingChannel channel, String group) {
        Member member = sessions.member(channel, group);
        if (member == null || !asked.add(channel)) {
            return;
        }
        var unused =
                channel.call(
                                RemotingCommand.request(RequestCode.GET_CONSUMER_RUNNING_INFO)
                                        .add("consumerGroup", group)
                                        .add("clientId", member.clientId())
                                        .add("jstackEnable", false),
                                TIMEOUT_MS)
                        .thenAccept(answer -> take(member, group, answer))
                        .whenComplete((done, failure) -> asked.remove(channel));
    }

    private void take(Member member, String group, RemotingCommand answer) {
        byte[] body = answer.bodyBytes();
        answer.release();
        if (answer.code() != ResponseCode.SUCCESS) {
            return;
        }
        try {
            sessions.subscribes(member, group, ConsumerRunningInfo.decodeSubscriptions(body));
        } catch (BodyException e) {
            LOG.warn(
                    "Failed to query the subscriptions of {}: {}", member.clientId(), e.toString());
        }
    }
}
