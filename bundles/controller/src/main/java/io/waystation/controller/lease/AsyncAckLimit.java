package io.waystation.controller.lease;

/**
 * Computes the log position up to which a master may acknowledge writes that are not replicated
 * yet. The master requests this limit from the voters in its heartbeats. Acknowledged writes below
 * the limit can be lost if the master fails, so the limit is kept only as far ahead of the log end
 * as is needed to avoid blocking writes. Each term has its own instance. Not thread-safe.
 */
public final class AsyncAckLimit {
    /**
     * The only strategy that acknowledges writes before they are replicated, and so needs a limit.
     */
    private static final String ASYNC = "async";

    private static final long BYTES_MIN = 1 << 20;

    /**
     * Determines how far beyond the log end the acknowledgement limit is set, as a multiple of the
     * bytes written since the last heartbeat.
     */
    private static final int LOOKAHEAD_FACTOR = 8;

    private long lastEnd;
    private long requestedLimit;

    /**
     * Returns the limit to request in the next heartbeat. The limit never decreases.
     *
     * @param strategy the master's current replication strategy
     * @param end the end position of the master's log
     */
    public long nextLimit(String strategy, long end) {
        long ahead = Math.max(BYTES_MIN, LOOKAHEAD_FACTOR * (end - lastEnd));
        requestedLimit =
                Math.max(requestedLimit, strategy.equals(ASYNC) ? end + ahead : Long.MAX_VALUE);
        lastEnd = end;
        return requestedLimit;
    }

    /**
     * Returns whether the log end is so close to the acknowledgement limit that the master should
     * request a higher limit.
     */
    public static boolean isNearLimit(long limit, long end) {
        return limit - end < BYTES_MIN / 2;
    }
}
