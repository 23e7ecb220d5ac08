package io.waystation.internal.status;

import java.util.Map;
import java.util.stream.Collectors;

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

    private static final String KEY_PREFIX = "waystation.rateLimit.";

    /** Returns the sum of both counts. */
    public RateLimitCounts plus(RateLimitCounts other) {
        return new RateLimitCounts(
                delayed + other.delayed, refused + other.refused, isActive || other.isActive);
    }

    /** Adds these counts to a broker's runtime information, under the key of their limit. */
    public void addTo(Map<String, String> runtime, String limit) {
        runtime.put(KEY_PREFIX + limit, delayed + " " + refused + " " + isActive);
    }

    static Map<String, RateLimitCounts> listIn(Map<String, String> runtime) {
        return runtime.entrySet().stream()
                .filter(entry -> entry.getKey().startsWith(KEY_PREFIX))
                .collect(
                        Collectors.toUnmodifiableMap(
                                entry -> entry.getKey().substring(KEY_PREFIX.length()),
                                entry -> parse(entry.getValue())));
    }

    private static RateLimitCounts parse(String text) {
        String[] parts = text.split(" ", -1);
        return new RateLimitCounts(
                Long.parseLong(parts[0]), Long.parseLong(parts[1]), Boolean.parseBoolean(parts[2]));
    }
}
