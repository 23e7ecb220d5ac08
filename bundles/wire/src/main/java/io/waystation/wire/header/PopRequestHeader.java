package io.waystation.wire.header;

import io.waystation.wire.RemotingCommand;

import org.jspecify.annotations.Nullable;

/** Header of POP_MESSAGE. */
public final class PopRequestHeader {

    private final String consumerGroup;
    private final String topic;
    private final int queueId;
    private final int maxMsgNums;
    private final long invisibleMs;
    private final long pollMs;
    private final long bornTimeMs;
    private final int initMode;
    private final @Nullable String expressionType;
    private final @Nullable String expression;
    private final boolean order;
    private final @Nullable String attemptId;

    private PopRequestHeader(RemotingCommand in) {
        consumerGroup = in.requiredText("consumerGroup");
        topic = in.requiredText("topic");
        queueId = in.requiredInt("queueId");
        maxMsgNums = in.requiredInt("maxMsgNums");
        invisibleMs = in.requiredLong("invisibleTime");
        pollMs = in.requiredLong("pollTime");
        bornTimeMs = in.requiredLong("bornTime");
        initMode = in.requiredInt("initMode");
        expressionType = in.optionalText("expType");
        expression = in.optionalText("exp");
        order = in.optionalBoolean("order", false);
        attemptId = in.optionalText("attemptId");
    }

    public static PopRequestHeader decode(RemotingCommand request) {
        return new PopRequestHeader(request);
    }

    public String consumerGroup() {
        return consumerGroup;
    }

    public String topic() {
        return topic;
    }

    /** Returns the queue id, or -1 for all queues. */
    public int queueId() {
        return queueId;
    }

    public int maxMsgNums() {
        return maxMsgNums;
    }

    public long invisibleMs() {
        return invisibleMs;
    }

    public long pollMs() {
        return pollMs;
    }

    public long bornTimeMs() {
        return bornTimeMs;
    }

    /** Returns where a new group starts: 0 for the earliest message, 1 for the latest. */
    public int initMode() {
        return initMode;
    }

    public @Nullable String expressionType() {
        return expressionType;
    }

    public @Nullable String expression() {
        return expression;
    }

    public boolean order() {
        return order;
    }

    public @Nullable String attemptId() {
        return attemptId;
    }
}
