package io.waystation.wire.header;

import io.waystation.wire.RemotingCommand;

/** Header of UPDATE_CONSUMER_OFFSET. */
public final class ConsumerOffsetUpdateHeader {

    private final String consumerGroup;
    private final String topic;
    private final int queueId;
    private final long commitOffset;

    private ConsumerOffsetUpdateHeader(RemotingCommand in) {
        consumerGroup = in.requiredText("consumerGroup");
        topic = in.requiredText("topic");
        queueId = in.requiredInt("queueId");
        commitOffset = in.requiredLong("commitOffset");
    }

    public static ConsumerOffsetUpdateHeader decode(RemotingCommand request) {
        return new ConsumerOffsetUpdateHeader(request);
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

    /** Returns the offset of the next message that the group will consume. */
    public long commitOffset() {
        return commitOffset;
    }
}
