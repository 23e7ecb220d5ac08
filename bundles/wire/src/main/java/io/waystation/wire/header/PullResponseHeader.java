package io.waystation.wire.header;

import io.waystation.wire.RemotingCommand;

/** Header of the response to a pull, whether it found messages or not. */
public final class PullResponseHeader {

    private static final String SUGGESTED = "suggestWhichBrokerId";
    private static final String NEXT = "nextBeginOffset";
    private static final String MIN = "minOffset";
    private static final String MAX = "maxOffset";

    private final long suggestedBrokerId;
    private final long nextBeginOffset;
    private final long minOffset;
    private final long maxOffset;

    private PullResponseHeader(RemotingCommand in) {
        suggestedBrokerId = in.requiredLong(SUGGESTED);
        nextBeginOffset = in.requiredLong(NEXT);
        minOffset = in.requiredLong(MIN);
        maxOffset = in.requiredLong(MAX);
    }

    public static PullResponseHeader decode(RemotingCommand response) {
        return new PullResponseHeader(response);
    }

    /**
     * Adds the header fields to a pull response. Clients require all of them if the response code
     * is SUCCESS, PULL_NOT_FOUND, PULL_RETRY_IMMEDIATELY or PULL_OFFSET_MOVED.
     *
     * @param suggestedBrokerId the broker id for the next pull; 0 is the master
     */
    public static RemotingCommand write(
            RemotingCommand response,
            long suggestedBrokerId,
            long nextBeginOffset,
            long minOffset,
            long maxOffset) {
        return response.add(SUGGESTED, suggestedBrokerId)
                .add(NEXT, nextBeginOffset)
                .add(MIN, minOffset)
                .add(MAX, maxOffset);
    }

    public long suggestedBrokerId() {
        return suggestedBrokerId;
    }

    public long nextBeginOffset() {
        return nextBeginOffset;
    }

    public long minOffset() {
        return minOffset;
    }

    /** Returns the offset of the next message to be written. */
    public long maxOffset() {
        return maxOffset;
    }
}
