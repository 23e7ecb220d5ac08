package io.waystation.broker.remoting.admin;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.waystation.broker.group.Names;
import io.waystation.broker.remoting.BrokerContext;
import io.waystation.broker.remoting.session.ConsumerSession;
import io.waystation.broker.remoting.session.Member;
import io.waystation.broker.remoting.session.Sessions;
import io.waystation.wire.RemotingCommand;
import io.waystation.wire.RequestCode;
import io.waystation.wire.ResponseCode;
import io.waystation.wire.WireException;
import io.waystation.wire.body.ConsumerStatus;
import io.waystation.wire.body.MessageQueue;
import io.waystation.wire.message.MessageFormatException;
import io.waystation.wire.message.OffsetMessageId;
import io.waystation.wire.net.CallException;
import io.waystation.wire.net.RemotingChannel;

import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Passes what tools ask of a consumer on to it, and its answer back. On I/O and readers' threads.
 */
public final class MemberProcessor {
    private static final long TIMEOUT_MS = 10_000;

    private final BrokerContext context;
    private final Sessions sessions;

    public MemberProcessor(BrokerContext context, Sessions sessions) {
        this.context = context;
        this.sessions = sessions;
    }

    /** What a consumer is doing: its queues, threads, settings. */
    public void runningInfo(RemotingChannel channel, RemotingCommand request) {
        Member member = member(request.requiredText("clientId"), group(request));
        relay(channel, request, member, copy(request));
    }

    /** Lets a consumer consume one message, whoever else has it. */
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

    /** The member of that id; of any id when it is empty. */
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
        var unused =
                to.channel()
                        .call(relayed, TIMEOUT_MS)
                        .whenComplete(
                                (answer, failure) ->
                                        channel.respond(
                                                failure == null
                                                        ? answered(request, answer)
                                                        : silent(request, to, failure)));
    }

    private static RemotingCommand answered(RemotingCommand request, RemotingCommand answer) {
        String remark = answer.remark();
        RemotingCommand response =
                remark == null
                        ? request.response(answer.code())
                        : request.response(answer.code(), remark);
        response.withBody(answer.bodyBytes());
        answer.release();
        return response;
    }

    private static RemotingCommand silent(
            RemotingCommand request, Member member, Throwable failure) {
        boolean isLate =
                failure instanceof CallException call
                        && call.reason() == CallException.Reason.TIMEOUT;
        return request.response(
                isLate ? ResponseCode.CONSUME_MSG_TIMEOUT : ResponseCode.SYSTEM_ERROR,
                "consumer " + member.clientId() + " did not respond: " + failure.getMessage());
    }

    /** Where each member of a group is in a topic, as it says itself. */
    public void status(RemotingChannel channel, RemotingCommand request) {
        String topic = request.requiredText("topic");
        String group = request.requiredText("group");
        String only = request.optionalText("clientAddr", "");
        List<Member> asked =
                members(group).stream()
                        .filter(each -> only.isBlank() || each.clientId().equals(only))
                        .toList();
        if (asked.isEmpty()) {
            throw new WireException(
                    ResponseCode.SYSTEM_ERROR,
                    "no member of consumer group " + Names.printable(group) + " is online");
        }
        Map<String, Map<MessageQueue, Long>> offsets = new ConcurrentHashMap<>();
        CompletableFuture<?>[] answers =
                asked.stream()
                        .map(member -> ask(member, topic, group, offsets))
                        .toArray(CompletableFuture<?>[]::new);
        var unused =
                CompletableFuture.allOf(answers)
                        .whenComplete(
                                (all, failure) ->
                                        channel.respond(
                                                request.response(ResponseCode.SUCCESS)
                                                        .withBody(ConsumerStatus.encode(offsets))));
    }

    /** Who does not answer is left out. */
    private static CompletableFuture<?> ask(
            Member member,
            String topic,
            String group,
            Map<String, Map<MessageQueue, Long>> offsets) {
        RemotingCommand question =
                RemotingCommand.request(RequestCode.GET_CONSUMER_STATUS_FROM_CLIENT)
                        .add("topic", topic)
                        .add("group", group);
        return member.channel()
                .call(question, TIMEOUT_MS)
                .thenAccept(
                        answer -> {
                            byte[] body = answer.bodyBytes();
                            answer.release();
                            if (answer.code() == ResponseCode.SUCCESS && body.length > 0) {
                                offsets.put(member.clientId(), ConsumerStatus.decodeMember(body));
                            }
                        });
    }
}
