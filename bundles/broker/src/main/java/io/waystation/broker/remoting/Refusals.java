package io.waystation.broker.remoting;

import io.waystation.broker.group.command.Completion;
import io.waystation.broker.group.command.Refusal;
import io.waystation.broker.limits.ClientCompatibility;
import io.waystation.wire.CodedMessage;
import io.waystation.wire.RemotingCommand;
import io.waystation.wire.RequestCode;
import io.waystation.wire.ResponseCode;
import io.waystation.wire.WireException;
import io.waystation.wire.net.RemotingChannel;

/**
 * Converts a {@link Refusal}, with which the group engine rejects a command, to a RocketMQ protocol
 * response.
 */
public final class Refusals {
    /** The start of the remark with which a rate limit refuses a send. */
    public static final String RATE_LIMITED = "rate limit exceeded";

    private static final byte[] NO_BODY = {};

    /** A connection's attribute that can have refused requests served elsewhere. Thread-safe. */
    public interface Fallback {
        /** Returns whether it will respond to the request. A send's body must still be retained. */
        boolean takeOver(RemotingChannel channel, RemotingCommand request, Refusal refusal);
    }

    private Refusals() {}

    /**
     * Offers a refused request to the connection's {@link Fallback}; returns whether that responds.
     */
    public static boolean isTakenOver(
            RemotingChannel channel, RemotingCommand request, Refusal refusal) {
        Fallback fallback = channel.attribute(Fallback.class);
        return fallback != null && fallback.takeOver(channel, request, refusal);
    }

    /** Responds with a refusal, unless the request {@linkplain #isTakenOver is taken over}. */
    public static void respond(RemotingChannel channel, RemotingCommand request, Refusal refusal) {
        if (!isTakenOver(channel, request, refusal)) {
            channel.respond(response(request, refusal));
        }
    }

    /**
     * Returns the response code for a refusal reason. The code determines whether a client retries.
     */
    public static int code(Refusal.Reason reason) {
        return switch (reason) {
            case BUSY -> ResponseCode.SYSTEM_BUSY;
            case NOT_MASTER, STOPPED, DISK_FULL -> ResponseCode.SERVICE_NOT_AVAILABLE;
            // The write may or may not have been stored. Producers retry after SYSTEM_ERROR without
            // assuming that the message was not stored.
            case IN_DOUBT -> ResponseCode.SYSTEM_ERROR;
            case QUOTA_EXCEEDED -> ResponseCode.STORAGE_QUOTA_EXCEEDED;
            case TOPIC_UNKNOWN -> ResponseCode.TOPIC_NOT_EXIST;
            case TOPIC_ILLEGAL -> ResponseCode.INVALID_PARAMETER;
            case GROUP_UNKNOWN -> ResponseCode.SUBSCRIPTION_GROUP_NOT_EXIST;
            case RECEIPT_UNKNOWN -> ResponseCode.NO_MESSAGE;
            case NO_PERMISSION -> ResponseCode.NO_PERMISSION;
            case QUEUE_OUT_OF_RANGE -> ResponseCode.INVALID_PARAMETER;
            case INVALID -> ResponseCode.SYSTEM_ERROR;
            case TOO_LARGE -> ResponseCode.MESSAGE_ILLEGAL;
            case OVER -> ResponseCode.ILLEGAL_OPERATION;
        };
    }

    public static RemotingCommand response(RemotingCommand request, Refusal refusal) {
        int code =
                refusal.reason() == Refusal.Reason.BUSY
                        ? ClientCompatibility.busyCode(request)
                        : code(refusal.reason());
        return new CodedMessage(refusal.text(), refusal.codes()).response(request, code);
    }

    /**
     * Returns a completion that responds to a request with success on commit, or with the refusal.
     */
    public static Completion responder(RemotingChannel channel, RemotingCommand request) {
        return responder(channel, request, NO_BODY);
    }

    /** Like {@link #responder(RemotingChannel, RemotingCommand)}, with a body for the success. */
    public static Completion responder(
            RemotingChannel channel, RemotingCommand request, byte[] body) {
        return new Completion() {
            @Override
            public void committed() {
                RemotingCommand success = request.response(ResponseCode.SUCCESS);
                channel.respond(body.length == 0 ? success : success.withBody(body));
            }

            @Override
            public void refused(Refusal refusal) {
                respond(channel, request, refusal);
            }
        };
    }

    /** Returns the error for a send to, or a change of, a topic that the broker manages. */
    public static WireException systemTopic(String topic) {
        return new WireException(
                ResponseCode.NO_PERMISSION,
                CodedMessage.of("SYSTEM_TOPIC", "topic {0} is a system topic", topic).at("topic"));
    }

    /** Returns the error for a request that would add messages to a group that is being deleted. */
    public static WireException draining(String group) {
        return new WireException(
                ResponseCode.SERVICE_NOT_AVAILABLE,
                "Broker group " + group + " is being deleted and accepts no new messages");
    }

    /** Counts a refusal for its topic if the request is a send, and returns the response. */
    public static RemotingCommand counted(
            BrokerContext context, RemotingCommand request, RemotingCommand response) {
        int code = request.code();
        if (code == RequestCode.SEND_MESSAGE
                || code == RequestCode.SEND_MESSAGE_V2
                || code == RequestCode.SEND_BATCH_MESSAGE) {
            String topic = request.optionalText(code == RequestCode.SEND_MESSAGE ? "topic" : "b");
            if (topic != null && context.view().topic(topic) != null) {
                context.traffic().refusedSends().add(topic, String.valueOf(response.remark()));
            }
        }
        return response;
    }
}
