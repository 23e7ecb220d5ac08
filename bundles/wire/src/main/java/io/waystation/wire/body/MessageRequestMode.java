package io.waystation.wire.body;

/**
 * The request body of SET_MESSAGE_REQUEST_MODE, which sets whether a group consumes a topic by pull
 * or by POP.
 */
public final class MessageRequestMode {

    private final String topic;
    private final String consumerGroup;
    private final String mode;
    private final int popShareQueueNum;

    private MessageRequestMode(JsonObject in) {
        topic = in.requiredText("topic");
        consumerGroup = in.requiredText("consumerGroup");
        mode = in.text("mode", "PULL");
        popShareQueueNum = in.intValue("popShareQueueNum", 0);
    }

    /** Decodes the request body of SET_MESSAGE_REQUEST_MODE. */
    public static MessageRequestMode decode(byte[] body) {
        return new MessageRequestMode(JsonReader.object(body));
    }

    public String topic() {
        return topic;
    }

    public String consumerGroup() {
        return consumerGroup;
    }

    /** Returns the consumption mode, PULL or POP. */
    public String mode() {
        return mode;
    }

    public int popShareQueueNum() {
        return popShareQueueNum;
    }
}
