package io.waystation.wire.header;

import io.waystation.wire.RemotingCommand;

/** Header of GET_MAX_OFFSET, GET_MIN_OFFSET and GET_EARLIEST_MSG_STORETIME. */
public final class QueueRequestHeader {

    private final String topic;
    private final int queueId;
    private final boolean committed;

    private QueueRequestHeader(RemotingCommand in) {
        topic = in.requiredText("topic");
        queueId = in.requiredInt("queueId");
        committed = in.optionalBoolean("committed", true);
    }

    public static QueueRequestHeader decode(RemotingCommand request) {
        return new QueueRequestHeader(request);
    }

    public String topic() {
        return topic;
    }

    public int queueId() {
        return queueId;
    }

    /** Returns whether only committed messages are counted. */
    public boolean committed() {
        return committed;
    }
}
