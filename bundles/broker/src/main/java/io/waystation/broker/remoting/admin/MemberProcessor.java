package io.waystation.broker.remoting.admin;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.waystation.broker.acl.ChannelUser;
import io.waystation.broker.group.format.Names;
import io.waystation.broker.remoting.BrokerContext;
import io.waystation.broker.remoting.session.ConsumerSession;
import io.waystation.broker.remoting.session.Member;
import io.waystation.broker.remoting.session.Sessions;
import io.waystation.internal.access.Permission;
import io.waystation.wire.RemotingCommand;
import io.waystation.wire.RequestCode;
import io.waystation.wire.ResponseCode;
import io.waystation.wire.WireException;
import io.waystation.wire.body.ConsumerStatus;
import io.waystation.wire.body.MessageQueue;
import io.waystation.wire.message.MessageFormatException;
import io.waystation.wire.message.OffsetMessageId;
import io.waystation.wire.message.StoredMessage;
import io.waystation.wire.net.CallException;
import io.waystation.wire.net.RemotingChannel;

import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Relays requests from admin tools to a consumer, and its responses back. Runs on I/O and reader
 * threads.
 */
public final class MemberProcessor {
    private static final long TIMEOUT_MS = 10_000;

    private final BrokerContext context;
    private final Sessions sessions;

    public MemberProcessor(BrokerContext context, Sessions sessions) {
        this.context = context;
        this.sessions = sessions;
    }

    /** Relays a request for a consumer's running info: its queues, threads and settings. */
    public void runningInfo(RemotingChannel channel, RemotingCommand request) {
        Member member = member(request.requiredText("clientId"), group(request));
        relay(channel, request, member, copy(request));
    }

    /**
     * Sends one stored message to a consumer for immediate processing, regardless of queue
     * assignment.
     */
    public void consumeDirectly(RemotingChannel channel, RemotingCommand request) {
        Member member = member(request.optionalText("clientId", ""), group(request));
        long position = position(request.requiredText("msgId"));
        context.read(
                channel,
                request,
                () -> {
                    ByteBuf message = Unpooled.buffer();
                    boolean isFound =
                            context.view()
                                    .finder()
                                    .at(
                                            position,
                                            (offset, found) -> {
                                                message.writeBytes(found.duplicate());
                                                return true;
                                            });
                    if (!isFound) {
                        throw new WireException(
                                ResponseCode.SYSTEM_ERROR,
                                "no message exists at position " + position);
                    }
                    String topic = new StoredMessage().wrap(message.nioBuffer(), 0).topic();
                    String denial = ChannelUser.of(member.channel()).denial(Permission.SUB, topic);
                    if (!denial.isEmpty()) {
                        throw new WireException(ResponseCode.NO_PERMISSION, denial);
                    }
                    relay(
                            channel,
                            request,
                            member,
                            copy(request)
                                    .remove("brokerName")
                                    .add("brokerName", context.group())
                                    .withBody(message));
                });
    }

    private static long position(String messageId) {
        try {
            return OffsetMessageId.decode(messageId).physicalOffset();
        } catch (MessageFormatException e) {
            throw new WireException(ResponseCode.INVALID_PARAMETER, String.valueOf(e.getMessage()));
        }
    }

    private static String group(RemotingCommand request) {
        return request.requiredText("consumerGroup");
    }

    private static RemotingCommand copy(RemotingCommand request) {
        RemotingCommand copy = RemotingCommand.request(request.code());
        request.forEachField(copy::add);
        return copy;
    }

    /** Returns the group member with the given client id, or any member if the id is empty. */
    private Member member(String clientId, String group) {
        for (Member member : members(group)) {
            if (clientId.isEmpty() || member.clientId().equals(clientId)) {
                return member;
            }
        }
        throw new WireException(
                ResponseCode.SYSTEM_ERROR,
                "consumer "
                        + Names.printable(clientId)
                        + " of group "
                        + Names.printable(group)
                        + " is not online");
    }

    private List<Member> members(String group) {
        ConsumerSession session = sessions.consumers(group);
        return session == null ? List.of() : session.members();
    }

    private static void relay(
            RemotingChannel channel, RemotingCommand request, Member to, RemotingCommand relayed) {
        var _ =
                to.channel()
                        .call(relayed, TIMEOUT_MS)
                        .whenComplete((reply, failure) ->
                                channel.respond(
                                        failure == null
                                                ? relayedResponse(request, reply)
                                                : failureResponse(request, to, failure)));
    }

    private static RemotingCommand relayedResponse(RemotingCommand request, RemotingCommand reply) {
        String remark = reply.remark();
        RemotingCommand response =
                remark == null
                        ? request.response(reply.code())
                        : request.response(reply.code(), remark);
        response.withBody(reply.bodyBytes());
        reply.release();
        return response;
    }

    private static RemotingCommand failureResponse(
            RemotingCommand request, Member member, Throwable failure) {
        boolean isTimeout =
                failure instanceof CallException call
                        && call.reason() == CallException.Reason.TIMEOUT;
        return request.response(
                isTimeout ? ResponseCode.CONSUME_MSG_TIMEOUT : ResponseCode.SYSTEM_ERROR,
                "consumer " + member.clientId() + " did not respond: " + failure.getMessage());
    }

    /** Responds with the offsets that each member of a group reports for a topic. */
    public void status(RemotingChannel channel, RemotingCommand request) {
        String topic = request.requiredText("topic");
        String group = request.requiredText("group");
        String clientId = request.optionalText("clientAddr", "");
        List<Member> targets =
                members(group).stream()
                        .filter(each -> clientId.isBlank() || each.clientId().equals(clientId))
                        .toList();
        if (targets.isEmpty()) {
            throw new WireException(
                    ResponseCode.SYSTEM_ERROR,
                    "no member of consumer group " + Names.printable(group) + " is online");
        }
        Map<String, Map<MessageQueue, Long>> offsets = new ConcurrentHashMap<>();
        CompletableFuture<?>[] replies =
                targets.stream()
                        .map(member -> queryOffsets(member, topic, group, offsets))
                        .toArray(CompletableFuture<?>[]::new);
        var _ =
                CompletableFuture.allOf(replies)
                        .whenComplete((all, failure) ->
                                channel.respond(
                                        request.response(ResponseCode.SUCCESS)
                                                .withBody(ConsumerStatus.encode(offsets))));
    }

    /**
     * Requests a member's offsets and adds them to the map. A member that does not respond is
     * omitted.
     */
    private static CompletableFuture<?> queryOffsets(
            Member member,
            String topic,
            String group,
            Map<String, Map<MessageQueue, Long>> offsets) {
        RemotingCommand query =
                RemotingCommand.request(RequestCode.GET_CONSUMER_STATUS_FROM_CLIENT)
                        .add("topic", topic)
                        .add("group", group);
        return member.channel()
                .call(query, TIMEOUT_MS)
                .thenAccept(reply -> {
                    byte[] body = reply.bodyBytes();
                    reply.release();
                    if (reply.code() == ResponseCode.SUCCESS && body.length > 0) {
                        offsets.put(member.clientId(), ConsumerStatus.decodeMember(body));
                    }
                });
    }
}
