package io.waystation.wire.header;

import io.waystation.wire.RemotingCommand;

import org.jspecify.annotations.Nullable;

/** Header of QUERY_MESSAGE. */
public final class QueryMessageRequestHeader {

    private final String topic;
    private final String key;
    private final int maxNum;
    private final long beginTimestampMs;
    private final long endTimestampMs;
    private final boolean uniqueKey;
    private final @Nullable String indexType;

    private QueryMessageRequestHeader(RemotingCommand in) {
        topic = in.requiredText("topic");
        key = in.requiredText("key");
        maxNum = in.requiredInt("maxNum");
        beginTimestampMs = in.requiredLong("beginTimestamp");
        endTimestampMs = in.requiredLong("endTimestamp");
        uniqueKey = in.optionalBoolean("_UNIQUE_KEY_QUERY", false);
        indexType = in.optionalText("indexType");
    }

    public static QueryMessageRequestHeader decode(RemotingCommand request) {
        return new QueryMessageRequestHeader(request);
    }

    public String topic() {
        return topic;
    }

    public String key() {
        return key;
    }

    public int maxNum() {
        return maxNum;
    }

    public long beginTimestampMs() {
        return beginTimestampMs;
    }

    public long endTimestampMs() {
        return endTimestampMs;
    }

    /** Returns whether the key is a producer-assigned message id (UNIQ_KEY). */
    public boolean uniqueKey() {
        return uniqueKey;
    }

    public @Nullable String indexType() {
        return indexType;
    }
}
