package io.waystation.broker.limits;

import io.waystation.wire.Language;
import io.waystation.wire.RemotingCommand;
import io.waystation.wire.RequestCode;
import io.waystation.wire.ResponseCode;
import io.waystation.wire.Serialization;
import io.waystation.wire.WaystationRequestCode;
import io.waystation.wire.message.MessageWriter;
import io.waystation.wire.message.PropertyName;
import io.waystation.wire.message.StoredMessage;
import io.waystation.wire.net.RemotingChannel;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/** Adapts responses that some clients would misinterpret and thereby lose messages. Thread-safe. */
public final class ClientCompatibility {
    private static final int VERSION_5_0_0 = 413;
    private static final int VERSION_5_3_0 = 473;
    private static final int GO = Language.number("GO");

    /** RocketMQ's Java client puts this field into every send, and Waystation's into none. */
    private static final String UNIT_MODE_FIELD = "k";

    private ClientCompatibility() {}

    /**
     * Returns the response code that reports an overload and makes the requesting client retry.
     * Only Java clients of version 5.3 or later retry after {@code SYSTEM_BUSY}.
     */
    public static int busyCode(RemotingCommand request) {
        return request.language() == Language.JAVA && request.version() >= VERSION_5_3_0
                ? ResponseCode.SYSTEM_BUSY
                : ResponseCode.SERVICE_NOT_AVAILABLE;
    }

    /**
     * Returns whether a request appears to come from Waystation's own client, judging by its
     * serialization and protocol version. RocketMQ's client sends the same combination only in
     * version 5.3.3 with the optional binary header enabled.
     */
    public static boolean isOwnClient(RemotingCommand request) {
        return request.serialization() == Serialization.BINARY
                && request.version() == RemotingCommand.VERSION;
    }

    /**
     * Returns whether only the attempts of one send can share its message id. Waystation's client
     * and gateways have an id for each send, unless they republish a stored message. RocketMQ's
     * remoting clients keep the id of a message object however often it is sent.
     */
    public static boolean hasUniqueIds(RemotingCommand send) {
        return isOwnClient(send)
                && !send.has(UNIT_MODE_FIELD)
                && !send.has(WaystationRequestCode.CHOSEN_QUEUE_FIELD);
    }

    /**
     * Returns whether a pull or offset commit is marked as coming from a consumer of Waystation's
     * own client.
     */
    public static boolean isOwnConsumer(RemotingCommand request) {
        return request.has(WaystationRequestCode.CONSUMER_FIELD);
    }

    /**
     * Returns whether a request comes from the Puller API of Waystation's client, which chooses its
     * offsets.
     */
    public static boolean isPuller(RemotingCommand request) {
        return isOwnClient(request) && !isOwnConsumer(request);
    }

    /** Reports a temporary failure in a form that makes the client try again. */
    public static void fail(
            RemotingChannel channel, RemotingCommand request, int code, String remark) {
        if (request.code() == RequestCode.QUERY_CONSUMER_OFFSET && isBefore5(request)) {
            // Clients before 5.0 interpret any error code as "no offset" and skip their backlog. So
            // send the Java client a success response without an offset, which it treats as a
            // failed query, and disconnect other clients.
            if (request.language() == Language.JAVA) {
                channel.respond(request.response(ResponseCode.SUCCESS, remark));
            } else {
                channel.close();
            }
        } else if (request.code() == RequestCode.CONSUMER_SEND_MSG_BACK
                && request.language() == GO) {
            // Close the connection instead of responding, because the Go client treats any response
            // as success and drops the message.
            channel.close();
        } else {
            channel.respond(request.response(code, remark));
        }
    }

    /**
     * Returns a stored message in a form that the client can decode. This is normally the same
     * buffer. Retry and dead-letter messages need a modified copy in two cases:
     *
     * <ul>
     *   <li>If an earlier release stored oversized properties, they are reduced to the size limit.
     *   <li>If the topic name is too long for a client before 5.0, it is replaced with the name of
     *       the original topic.
     * </ul>
     */
    public static ByteBuffer decodable(ByteBuffer message, RemotingCommand request) {
        boolean needsShortTopic = isBefore5(request) && StoredMessage.hasLongTopic(message);
        if (!needsShortTopic && message.remaining() <= PropertyLimit.BYTES_MAX) {
            return message;
        }
        StoredMessage stored = new StoredMessage().wrap(message, message.position());
        ByteBuffer properties = stored.propertiesBytes();
        if (!needsShortTopic && properties.remaining() <= PropertyLimit.BYTES_MAX) {
            return message;
        }
        MessageWriter writer =
                new MessageWriter().copy(stored).properties(PropertyLimit.fit(properties));
        if (needsShortTopic) {
            String original = stored.property(PropertyName.RETRY_TOPIC);
            byte[] topic =
                    original == null
                            ? stored.topicBytes()
                            : original.getBytes(StandardCharsets.UTF_8);
            writer.topic(Arrays.copyOf(topic, Math.min(topic.length, Byte.MAX_VALUE)));
        }
        ByteBuffer out = ByteBuffer.allocate(writer.size());
        writer.write(out);
        return out.flip();
    }

    /** Returns whether a request has the protocol version of a RocketMQ release before 5.0. */
    public static boolean isBefore5(RemotingCommand request) {
        return isBefore5(request.version());
    }

    public static boolean isBefore5(int version) {
        return version < VERSION_5_0_0;
    }
}
