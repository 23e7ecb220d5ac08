package io.waystation.wire.header;

import io.waystation.wire.RemotingCommand;

import org.jspecify.annotations.Nullable;

/** Header of CONSUMER_SEND_MSG_BACK. */
public final class SendBackRequestHeader {

    private final long physicalOffset;
    private final String group;
    private final int delayLevel;
    private final @Nullable String originMessageId;
    private final @Nullable String originTopic;
    private final int maxReconsumeTimes;

    private SendBackRequestHeader(RemotingCommand in) {
        physicalOffset = in.requiredLong("offset");
        group = in.requiredText("group");
        delayLevel = in.requiredInt("delayLevel");
        originMessageId = in.optionalText("originMsgId");
        originTopic = in.optionalText("originTopic");
        maxReconsumeTimes = in.optionalInt("maxReconsumeTimes", -1);
    }

    public static SendBackRequestHeader decode(RemotingCommand request) {
        return new SendBackRequestHeader(request);
    }

    public long physicalOffset() {
        return physicalOffset;
    }

    public String group() {
        return group;
    }

    /**
     * Returns the delay level, which selects the delay before the message is redelivered. A
     * negative level sends the message to the dead-letter queue.
     */
    public int delayLevel() {
        return delayLevel;
    }

    public @Nullable String originMessageId() {
        return originMessageId;
    }

    public @Nullable String originTopic() {
        return originTopic;
    }

    /** Returns the maximum number of retries, or -1 if the client does not specify it. */
    public int maxReconsumeTimes() {
        return maxReconsumeTimes;
    }
}
