package io.waystation.wire.header;

import io.waystation.wire.RemotingCommand;

/**
 * The header of ACK_MESSAGE and of CHANGE_MESSAGE_INVISIBLETIME. The latter also carries the
 * message's new invisibility period.
 */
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

    /** Returns the receipt handle of the message, which is the value of its POP_CK property. */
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
     * Returns whether the message's next delivery must not count as a delivery attempt. Only newer
     * clients set this field.
     */
    public boolean suspend() {
        return suspend;
    }
}
