package io.waystation.broker.remoting.produce;

import io.waystation.broker.group.format.Names;
import io.waystation.broker.remoting.BrokerContext;
import io.waystation.broker.remoting.session.Sessions;
import io.waystation.wire.RemotingCommand;
import io.waystation.wire.RequestCode;
import io.waystation.wire.ResponseCode;
import io.waystation.wire.header.SendRequestHeader;
import io.waystation.wire.header.SendResponseHeader;
import io.waystation.wire.message.HostAddress;
import io.waystation.wire.message.MessageProperties;
import io.waystation.wire.message.PropertiesWriter;
import io.waystation.wire.message.PropertyName;
import io.waystation.wire.net.RemotingChannel;

/**
 * Implements request-reply messaging by forwarding a reply to the requester, if it is connected to
 * this broker. Replies are not stored, because the requester waits only a few seconds before it
 * retries or times out. Runs on I/O threads.
 */
public final class ReplyProcessor {
    private static final long TIMEOUT_MS = 3_000;

    private final BrokerContext context;
    private final Sessions sessions;

    public ReplyProcessor(BrokerContext context, Sessions sessions) {
        this.context = context;
        this.sessions = sessions;
    }

    public void reply(RemotingChannel channel, RemotingCommand request) {
        SendRequestHeader header = SendRequestHeader.decode(request);
        String client = MessageProperties.get(header.properties(), PropertyName.REPLY_TO_CLIENT);
        RemotingChannel requester = client == null ? null : sessions.requester(client);
        if (requester == null || !requester.isOpen()) {
            refuse(
                    channel,
                    request,
                    "client " + Names.printable(String.valueOf(client)) + " is not connected");
            return;
        }
        var unused =
                requester
                        .call(pushed(channel, request, header), TIMEOUT_MS)
                        .whenComplete(
                                (response, failure) -> {
                                    boolean isAccepted =
                                            failure == null
                                                    && response.code() == ResponseCode.SUCCESS;
                                    if (failure == null) {
                                        response.release();
                                    }
                                    if (isAccepted) {
                                        channel.respond(
                                                SendResponseHeader.write(
                                                        request.response(ResponseCode.SUCCESS),
                                                        "0",
                                                        header.queueId(),
                                                        0,
                                                        null));
                                    } else {
                                        refuse(
                                                channel,
                                                request,
                                                "client " + client + " did not accept it");
                                    }
                                });
    }

    private RemotingCommand pushed(
            RemotingChannel channel, RemotingCommand request, SendRequestHeader header) {
        long nowMs = context.clock().wallMs();
        PropertiesWriter properties =
                new PropertiesWriter()
                        .load(header.properties())
                        .put(PropertyName.PUSH_REPLY_TIME, Long.toString(nowMs));
        return RemotingCommand.request(RequestCode.PUSH_REPLY_MESSAGE_TO_CLIENT)
                .add("producerGroup", header.producerGroup())
                .add("topic", header.topic())
                .add("defaultTopic", header.defaultTopic())
                .add("defaultTopicQueueNums", header.defaultTopicQueueNums())
                .add("queueId", header.queueId())
                .add("sysFlag", header.sysFlag())
                .add("bornTimestamp", header.bornTimestamp())
                .add("flag", header.flag())
                .add("properties", properties.view())
                .add("reconsumeTimes", header.reconsumeTimes())
                .add("unitMode", header.unitMode())
                .add("bornHost", HostAddress.of(channel.remoteAddress()).toString())
                .add("storeHost", context.storeHost().toString())
                .add("storeTimestamp", nowMs)
                .withBody(request.bodyBytes());
    }

    private static void refuse(RemotingChannel channel, RemotingCommand request, String reason) {
        channel.respond(
                SendResponseHeader.writeRefused(
                        request.response(
                                ResponseCode.SYSTEM_ERROR,
                                "failed to deliver the reply: " + reason)));
    }
}
