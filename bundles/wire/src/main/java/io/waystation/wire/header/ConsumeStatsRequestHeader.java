package io.waystation.wire.header;

import io.waystation.wire.RemotingCommand;

import org.jspecify.annotations.Nullable;

/** Header of GET_CONSUME_STATS. */
public final class ConsumeStatsRequestHeader {

    private final String consumerGroup;
    private final @Nullable String topic;

    private ConsumeStatsRequestHeader(RemotingCommand in) {
        consumerGroup = in.requiredText("consumerGroup");
        topic = in.optionalText("topic");
    }

    public static ConsumeStatsRequestHeader decode(RemotingCommand request) {
        return new ConsumeStatsRequestHeader(request);
    }

    public String consumerGroup() {
        return consumerGroup;
    }

    /** Returns the topic; null or empty selects all topics of the group. */
    public @Nullable String topic() {
        return topic;
    }
}
