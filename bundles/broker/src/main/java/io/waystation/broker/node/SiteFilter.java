package io.waystation.broker.node;

import io.waystation.broker.group.site.SiteFence;
import io.waystation.broker.limits.ClientCompatibility;
import io.waystation.broker.remoting.CallTable;
import io.waystation.wire.RemotingCommand;
import io.waystation.wire.RequestCode;
import io.waystation.wire.ResponseCode;
import io.waystation.wire.net.RemotingChannel;
import io.waystation.wire.net.RequestHandler;

/**
 * Refuses client requests at a disaster-recovery site that is not the group's primary. Such a
 * site's data may be out of date, or may contain messages that a failover has discarded. Called on
 * I/O threads.
 */
public record SiteFilter(SiteFence fence, CallTable calls, BrokerRequests next)
        implements RequestHandler {
    @Override
    public void handle(RemotingChannel channel, RemotingCommand request) {
        String refusal = fence.readRefusal();
        if (refusal == null || isServedEverywhere(request.code()) || calls.isLocal(request)) {
            next.handle(channel, request);
        } else {
            ClientCompatibility.fail(channel, request, ResponseCode.SERVICE_NOT_AVAILABLE, refusal);
        }
    }

    /**
     * Returns whether a mirror site also serves the request. Sends and replies are forwarded to the
     * primary, and the other listed requests concern only this replica or its clients.
     */
    private static boolean isServedEverywhere(int code) {
        return switch (code) {
            case RequestCode.SEND_MESSAGE,
                    RequestCode.SEND_MESSAGE_V2,
                    RequestCode.SEND_BATCH_MESSAGE,
                    RequestCode.SEND_REPLY_MESSAGE,
                    RequestCode.SEND_REPLY_MESSAGE_V2,
                    RequestCode.HEART_BEAT,
                    RequestCode.UNREGISTER_CLIENT,
                    RequestCode.GET_BROKER_CONFIG,
                    RequestCode.GET_BROKER_RUNTIME_INFO,
                    RequestCode.GET_BROKER_HA_STATUS ->
                    true;
            default -> false;
        };
    }
}
