package io.waystation.wire.body;

import java.util.Collections;
import java.util.List;
import java.util.Map;

/** The response body of GET_CONSUMER_RUNNING_INFO, in which a consumer reports its state. */
public final class ConsumerRunningInfo {

    private ConsumerRunningInfo() {}

    /**
     * Decodes the queues that the consumer reads, each with the offset of its first unfinished
     * message, or -1.
     */
    public static Map<MessageQueue, Long> decodeOffsets(byte[] body) {
        return JsonReader.object(body)
                .queueMap(
                        "mqTable",
                        queue -> JsonObject.cast(queue, "mqTable").longValue("commitOffset", -1));
    }

    /** Decodes one of the consumer's settings; empty if it is absent. */
    public static String decodeProperty(byte[] body, String name) {
        JsonObject properties = JsonReader.object(body).object("properties");
        return properties == null ? "" : properties.text(name, "");
    }

    /**
     * Decodes the consumer's current subscriptions.
     *
     * @throws BodyException if the body is malformed
     */
    public static List<SubscriptionData> decodeSubscriptions(byte[] body) {
        return Collections.unmodifiableList(
                JsonReader.object(body).objects("subscriptionSet", SubscriptionData::decode));
    }
}
