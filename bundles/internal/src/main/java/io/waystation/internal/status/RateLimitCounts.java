package io.waystation.internal.status;

/**
 * How often a rate limit has affected requests on one replica since its node started.
 *
 * @param delayed the requests that waited, or for which their connection was held back
 * @param refused the sends that were refused, and the polls that got no messages
 * @param isActive whether any count has grown in the last ten seconds
 */
public record RateLimitCounts(long delayed, long refused, boolean isActive) {
    /** The counts of a limit that has affected no request. */
    public static final RateLimitCounts NONE = new RateLimitCounts(0, 0, false);

    /** Returns the sum of both counts. */
    public RateLimitCounts plus(RateLimitCounts other) {
        return new RateLimitCounts(
                delayed + other.delayed, refused + other.refused, isActive || other.isActive);
    }
}
