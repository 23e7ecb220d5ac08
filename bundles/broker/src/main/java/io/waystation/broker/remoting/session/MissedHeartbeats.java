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
 * Queries a member's subscriptions when it pulls with an SQL92 filter that is newer than its last
 * heartbeat. RocketMQ's clients skip a heartbeat while another is in flight, often in a consumer's
 * first second. Without the query, the consumer would get no messages until its next heartbeat 30 s
 * later. Thread-safe.
 */
public final class MissedHeartbeats {
    private static final Logger LOG = LoggerFactory.getLogger(MissedHeartbeats.class);
    private static final long TIMEOUT_MS = 3_000;

    private final Sessions sessions;

    /** The connections that have a query in flight. */
    private final Set<RemotingChannel> inFlight = ConcurrentHashMap.newKeySet();

    public MissedHeartbeats(Sessions sessions) {
        this.sessions = sessions;
    }

    /**
     * Queries a member's subscriptions, unless a query is already in flight. Pulls after the
     * response use the new subscription.
     */
    public void querySubscriptions(RemotingChannel channel, String group) {
        Member member = sessions.member(channel, group);
        if (member == null || !inFlight.add(channel)) {
            return;
        }
        var _ =
                channel.call(
                                RemotingCommand.request(RequestCode.GET_CONSUMER_RUNNING_INFO)
                                        .add("consumerGroup", group)
                                        .add("clientId", member.clientId())
                                        .add("jstackEnable", false),
                                TIMEOUT_MS)
                        .thenAccept(response -> applyResponse(member, group, response))
                        .whenComplete((done, failure) -> inFlight.remove(channel));
    }

    private void applyResponse(Member member, String group, RemotingCommand response) {
        byte[] body = response.bodyBytes();
        response.release();
        if (response.code() != ResponseCode.SUCCESS) {
            return;
        }
        try {
            sessions.updateSubscriptions(
                    member, group, ConsumerRunningInfo.decodeSubscriptions(body));
        } catch (BodyException e) {
            LOG.warn(
                    "Failed to query the subscriptions of {}: {}", member.clientId(), e.toString());
        }
    }
}
