package io.waystation.wire.header;

import io.waystation.wire.RemotingCommand;
import io.waystation.wire.RequestCode;

import org.jspecify.annotations.Nullable;

/** Header of PULL_MESSAGE and LITE_PULL_MESSAGE. */
public final class PullRequestHeader {

    private static final int COMMIT_OFFSET = 0x1;
    private static final int SUSPEND = 0x2;
    private static final int SUBSCRIPTION = 0x4;
    private static final int CLASS_FILTER = 0x8;
    private static final int LITE = 0x10;

    private final String consumerGroup;
    private final String topic;
    private final int queueId;
    private final long queueOffset;
    private final int maxMsgNums;
    private final int sysFlag;
    private final long commitOffset;
    private final long suspendTimeoutMillis;
    private final @Nullable String subscription;
    private final long subVersion;
    private final String expressionType;
    private final int maxMsgBytes;
    private final boolean lite;

    private PullRequestHeader(RemotingCommand in) {
        consumerGroup = in.requiredText("consumerGroup");
        topic = in.requiredText("topic");
        queueId = in.requiredInt("queueId");
        queueOffset = in.requiredLong("queueOffset");
        maxMsgNums = in.requiredInt("maxMsgNums");
        sysFlag = in.requiredInt("sysFlag");
        commitOffset = in.requiredLong("commitOffset");
        suspendTimeoutMillis = in.requiredLong("suspendTimeoutMillis");
        subscription = in.optionalText("subscription");
        subVersion = in.optionalLong("subVersion", 0);
        expressionType = in.optionalText("expressionType", "TAG");
        maxMsgBytes = in.optionalInt("maxMsgBytes", Integer.MAX_VALUE);
        lite = (sysFlag & LITE) != 0 || in.code() == RequestCode.LITE_PULL_MESSAGE;
    }

    public static PullRequestHeader decode(RemotingCommand request) {
        return new PullRequestHeader(request);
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

    /** Returns the offset to read from. */
    public long queueOffset() {
        return queueOffset;
    }

    public int maxMsgNums() {
        return maxMsgNums;
    }

    /**
     * Returns the client's limit on the body size in bytes, or {@code Integer.MAX_VALUE} if it sets
     * none.
     */
    public int maxMsgBytes() {
        return maxMsgBytes;
    }

    /** Returns the offset to commit, which is valid only if {@link #commitsOffset} is true. */
    public long commitOffset() {
        return commitOffset;
    }

    /** Returns the long-poll timeout, which applies only if {@link #maySuspend} is true. */
    public long suspendTimeoutMillis() {
        return suspendTimeoutMillis;
    }

    /**
     * Returns the filter expression, which applies only if {@link #carriesSubscription} is true.
     */
    public @Nullable String subscription() {
        return subscription;
    }

    public long subVersion() {
        return subVersion;
    }

    /** Returns the type of the filter expression, TAG or SQL92. */
    public String expressionType() {
        return expressionType;
    }

    /** Returns whether this pull also commits {@link #commitOffset}. */
    public boolean commitsOffset() {
        return (sysFlag & COMMIT_OFFSET) != 0;
    }

    public boolean maySuspend() {
        return (sysFlag & SUSPEND) != 0;
    }

    /** Returns whether this request's subscription overrides the one from the heartbeat. */
    public boolean carriesSubscription() {
        return (sysFlag & SUBSCRIPTION) != 0;
    }

    public boolean wantsClassFilter() {
        return (sysFlag & CLASS_FILTER) != 0;
    }

    public boolean lite() {
        return lite;
    }
}
