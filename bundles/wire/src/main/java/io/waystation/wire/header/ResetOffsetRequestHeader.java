package io.waystation.wire.header;

import io.waystation.wire.RemotingCommand;

/** Header of INVOKE_BROKER_TO_RESET_OFFSET and RESET_CONSUMER_CLIENT_OFFSET. */
public final class ResetOffsetRequestHeader {

    private final String topic;
    private final String group;
    private final long timestampMs;
    private final boolean force;
    private final int queueId;
    private final long offset;

    private ResetOffsetRequestHeader(RemotingCommand in) {
        topic = in.requiredText("topic");
        group = in.requiredText("group");
        timestampMs = in.requiredLong("timestamp");
        force = in.requiredBoolean("isForce");
        queueId = in.optionalInt("queueId", -1);
        offset = in.optionalLong("offset", -1);
    }

    public static ResetOffsetRequestHeader decode(RemotingCommand request) {
        return new ResetOffsetRequestHeader(request);
    }

    public String topic() {
        return topic;
    }

    public String group() {
        return group;
    }

    /** Returns the time to reset to, or -1 for the end of the queue. */
    public long timestampMs() {
        return timestampMs;
    }

    public boolean force() {
        return force;
    }

    /** Returns the queue id, or -1 for all queues. */
    public int queueId() {
        return queueId;
    }

    /** Returns the offset to reset to, or -1 to use the timestamp. */
    public long offset() {
        return offset;
    }
}
