package io.waystation.wire.body;

import java.nio.charset.StandardCharsets;

/** One queue of a topic on one broker group. */
public final class MessageQueue {

    private final String topic;
    private final String brokerName;
    private final int queueId;

    public MessageQueue(String topic, String brokerName, int queueId) {
        this.topic = topic;
        this.brokerName = brokerName;
        this.queueId = queueId;
    }

    static MessageQueue decode(JsonObject in) {
        return new MessageQueue(
                in.requiredText("topic"), in.requiredText("brokerName"), in.intValue("queueId", 0));
    }

    /** Decodes a map key, which is either a JSON object or a string that contains one. */
    static MessageQueue ofKey(Object key) {
        if (key instanceof JsonObject) {
            return decode((JsonObject) key);
        }
        return decode(JsonReader.object(key.toString().getBytes(StandardCharsets.UTF_8)));
    }

    void write(JsonWriter out) {
        out.field("brokerName", brokerName).field("queueId", queueId).field("topic", topic);
    }

    public String topic() {
        return topic;
    }

    public String brokerName() {
        return brokerName;
    }

    public int queueId() {
        return queueId;
    }

    @Override
    public boolean equals(Object other) {
        if (!(other instanceof MessageQueue)) {
            return false;
        }
        MessageQueue that = (MessageQueue) other;
        return queueId == that.queueId
                && topic.equals(that.topic)
                && brokerName.equals(that.brokerName);
    }

    @Override
    public int hashCode() {
        return 31 * (31 * topic.hashCode() + brokerName.hashCode()) + queueId;
    }

    @Override
    public String toString() {
        return topic + "/" + brokerName + "/" + queueId;
    }
}
