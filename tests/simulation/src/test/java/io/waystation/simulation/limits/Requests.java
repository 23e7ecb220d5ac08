package io.waystation.simulation.limits;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.waystation.internal.call.BrokerCall;
import io.waystation.internal.call.CallCodec;
import io.waystation.wire.FrameCodec;
import io.waystation.wire.RemotingCommand;
import io.waystation.wire.RequestCode;
import io.waystation.wire.Serialization;
import io.waystation.wire.WaystationRequestCode;
import io.waystation.wire.message.StoredMessage;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/** Builds valid remoting protocol requests that tests can modify. */
final class Requests {
    private Requests() {}

    static RemotingCommand send(String topic, String body, String properties) {
        return RemotingCommand.request(RequestCode.SEND_MESSAGE)
                .add("producerGroup", "producers")
                .add("topic", topic)
                .add("defaultTopic", "TBW102")
                .add("defaultTopicQueueNums", 1)
                .add("queueId", 0)
                .add("sysFlag", 0)
                .add("bornTimestamp", 1)
                .add("flag", 0)
                .add("properties", properties)
                .withBody(body.getBytes(StandardCharsets.UTF_8));
    }

    static RemotingCommand pull(String group, String topic, int queueId, long offset) {
        return onQueue(RequestCode.PULL_MESSAGE, group, topic, queueId)
                .add("queueOffset", offset)
                .add("maxMsgNums", 32)
                .add("sysFlag", 4)
                .add("commitOffset", 0)
                .add("suspendTimeoutMillis", 0)
                .add("subscription", "*")
                .add("subVersion", 0);
    }

    /** Builds a pull request that also commits offset 1. */
    static RemotingCommand committingPull(String group, String topic) {
        return with(with(pull(group, topic, 0, 0), "sysFlag", 5), "commitOffset", 1);
    }

    static RemotingCommand pop(String group, String topic, long invisibleMs) {
        return onQueue(RequestCode.POP_MESSAGE, group, topic, -1)
                .add("maxMsgNums", 32)
                .add("invisibleTime", invisibleMs)
                .add("pollTime", 0)
                .add("bornTime", 1)
                .add("initMode", 0);
    }

    /**
     * Builds a send-back request. A negative delay level sends the message to the dead-letter
     * topic.
     */
    static RemotingCommand sendBack(String group, StoredMessage message, int delayLevel) {
        return RemotingCommand.request(RequestCode.CONSUMER_SEND_MSG_BACK)
                .add("group", group)
                .add("offset", message.physicalOffset())
                .add("delayLevel", delayLevel);
    }

    static RemotingCommand createTopic(String topic, int readQueues, int writeQueues) {
        return RemotingCommand.request(RequestCode.UPDATE_AND_CREATE_TOPIC)
                .add("topic", topic)
                .add("defaultTopic", "TBW102")
                .add("readQueueNums", readQueues)
                .add("writeQueueNums", writeQueues)
                .add("perm", 6);
    }

    static RemotingCommand heartbeat(
            String clientId, String group, String topic, String expressionType, String expression) {
        String json =
                """
                {"clientID":"%s","consumerDataSet":[{"groupName":"%s","subscriptionDataSet":[
                {"topic":"%s","expressionType":"%s","subString":"%s","subVersion":1}]}]}
                """
                        .formatted(clientId, group, topic, expressionType, expression);
        return RemotingCommand.request(RequestCode.HEART_BEAT)
                .withBody(json.getBytes(StandardCharsets.UTF_8));
    }

    static RemotingCommand onQueue(int code, String group, String topic, int queueId) {
        return RemotingCommand.request(code)
                .add("consumerGroup", group)
                .add("topic", topic)
                .add("queueId", queueId);
    }

    static RemotingCommand with(RemotingCommand request, String field, Object value) {
        return request.remove(field).add(field, value.toString());
    }

    /**
     * Returns a copy of a request as sent by a client with the given language and protocol version.
     */
    static RemotingCommand fromClient(int language, int version, RemotingCommand request) {
        RemotingCommand binary = RemotingCommand.request(request.code(), Serialization.BINARY);
        request.forEachField(binary::add);
        ByteBuf frame = Unpooled.wrappedBuffer(frame(binary.withBody(request.bodyBytes())));
        int languageAt = FrameCodec.PREFIX_BYTES + Short.BYTES;
        frame.setByte(languageAt, language).setShort(languageAt + 1, version);
        return FrameCodec.decode(frame, frame.readInt());
    }

    static byte[] frame(RemotingCommand request) {
        ByteBuf out = Unpooled.buffer();
        FrameCodec.encode(request, out);
        return ByteBufUtil.getBytes(out);
    }

    static String property(String name, Object value) {
        return name + (char) 1 + value + (char) 2;
    }

    static String body(StoredMessage message) {
        return StandardCharsets.UTF_8.decode(message.body()).toString();
    }

    /**
     * Returns the messages of a response. Fails the test if RocketMQ's clients could not decode one
     * of them.
     */
    static List<StoredMessage> messages(RemotingCommand response) {
        ByteBuffer in = ByteBuffer.wrap(response.bodyBytes());
        List<StoredMessage> messages = new ArrayList<>();
        for (int at = 0; at < in.limit(); at += messages.getLast().totalSize()) {
            messages.add(new StoredMessage().wrap(in, at));
            assertTrue(
                    messages.getLast().propertiesBytes().remaining() <= Short.MAX_VALUE,
                    "properties too long");
        }
        return messages;
    }

    static List<String> bodies(RemotingCommand response) {
        return messages(response).stream().map(Requests::body).toList();
    }

    /** Builds an offset reset request. A negative time resets to the end of each queue. */
    static RemotingCommand reset(String group, String topic, long timeMs) {
        return RemotingCommand.request(RequestCode.INVOKE_BROKER_TO_RESET_OFFSET)
                .add("group", group)
                .add("topic", topic)
                .add("timestamp", timeMs)
                .add("isForce", true);
    }

    static <Q extends Record> RemotingCommand call(BrokerCall<Q, ?> call, Q request) {
        return RemotingCommand.request(WaystationRequestCode.CALL)
                .add(WaystationRequestCode.CALL_FIELD, call.name())
                .withBody(CallCodec.encode(request));
    }
}
