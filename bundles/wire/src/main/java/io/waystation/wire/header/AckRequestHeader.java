package io.waystation.wire.header;

import io.waystation.wire.RemotingCommand;

/** Header of ACK_MESSAGE and, with an invisible time, CHANGE_MESSAGE_INVISIBLETIME. */
public final class AckRequestHeader {

    private final String consumerGroup;
    private final String topic;
    private final int queueId;
    private final String receipt;
    private final long offset;
    private final long invisibleMs;
    private final boolean suspend;

    private AckRequestHeader(RemotingCommand in) {
        consumerGroup = in.requiredText("consumerGroup");
        topic = in.requiredText("topic");
        queueId = in.requiredInt("queueId");
        receipt = in.requiredText("extraInfo");
        offset = in.requiredLong("offset");
        invisibleMs = in.optionalLong("invisibleTime", -1);
        suspend = in.optionalBoolean("suspend", false);
    }

    public static AckRequestHeader decode(RemotingCommand request) {
        return new AckRequestHeader(request);
    }

    public String consumerGroup() {
        return consumerGroup;
    }

    public String topic() {
        return topic;
    }

    public int queueId() {
        return queueId;
    }

    /** Returns the message's receipt, its POP_CK property. */
    public String receipt() {
        return receipt;
    }

    public long offset() {
        return offset;
    }

    /** Returns the new invisibility period, or -1 for ACK_MESSAGE. */
    public long invisibleMs() {
        return invisibleMs;
    }

    /**
     * Returns whether the next delivery is exempt from the attempt count. Only newer clients set
     * this field.
     */
    public boolean suspend() {
        return suspend;
    }
}
