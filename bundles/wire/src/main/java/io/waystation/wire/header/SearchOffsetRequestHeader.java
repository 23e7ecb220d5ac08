package io.waystation.wire.header;

import io.waystation.wire.RemotingCommand;

/** Header of SEARCH_OFFSET_BY_TIMESTAMP. */
public final class SearchOffsetRequestHeader {

    private final String topic;
    private final int queueId;
    private final long timestampMs;
    private final String boundaryType;

    private SearchOffsetRequestHeader(RemotingCommand in) {
        topic = in.requiredText("topic");
        queueId = in.requiredInt("queueId");
        timestampMs = in.requiredLong("timestamp");
        boundaryType = in.optionalText("boundaryType", "LOWER");
    }

    public static SearchOffsetRequestHeader decode(RemotingCommand request) {
        return new SearchOffsetRequestHeader(request);
    }

    public String topic() {
        return topic;
    }

    public int queueId() {
        return queueId;
    }

    /** Returns the store time to search for, in epoch ms. */
    public long timestampMs() {
        return timestampMs;
    }

    /**
     * Returns which message to find: LOWER for the first one stored at or after the timestamp, or
     * UPPER for the last one stored at or before it.
     */
    public String boundaryType() {
        return boundaryType;
    }
}
