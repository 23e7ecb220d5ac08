package io.waystation.wire.body;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * The offsets that consumer group members report: the response bodies of
 * GET_CONSUMER_STATUS_FROM_CLIENT (one member) and INVOKE_BROKER_TO_GET_CONSUMER_STATUS (all
 * members).
 */
public final class ConsumerStatus {

    private static final String QUEUES = "messageQueueTable";
    private static final String MEMBERS = "consumerTable";

    private ConsumerStatus() {}

    /** Decodes one member's offsets by queue. */
    public static Map<MessageQueue, Long> decodeMember(byte[] body) {
        return Collections.unmodifiableMap(
                JsonReader.object(body)
                        .queueMap(QUEUES, value -> JsonObject.toLong(value, QUEUES)));
    }

    /** Encodes the offsets of all members, by client id. */
    public static byte[] encode(Map<String, Map<MessageQueue, Long>> members) {
        Map<String, Map<MessageQueue, Long>> copy = new LinkedHashMap<>(members);
        return JsonWriter.object(out ->
                out.object(
                        MEMBERS,
                        in ->
                                copy.forEach((client, queues) ->
                                        in.queueMap(
                                                client,
                                                queues,
                                                (offset, to) -> to.number(offset)))));
    }
}
