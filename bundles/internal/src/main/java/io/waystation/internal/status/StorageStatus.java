package io.waystation.internal.status;

import java.util.List;

/**
 * What a replica reports about its disk and the users of its storage.
 *
 * @param freeBytes the space that is left until all sends are refused
 * @param secondsUntilFull the time until then at the recent net growth, {@link #UNKNOWN} or {@link
 *     #NEVER}
 * @param holdings those that need attention, and then the largest
 * @param omitted the number of further holdings
 * @param lacksJms whether the group has JMS destinations that this replica cannot measure now
 */
public record StorageStatus(
        long totalBytes,
        long freeBytes,
        long secondsUntilFull,
        List<Holding> holdings,
        int omitted,
        boolean lacksJms) {
    /** The disk has not been observed for long enough. */
    public static final long UNKNOWN = -1;

    /** The use of the disk is not growing. */
    public static final long NEVER = Long.MAX_VALUE;

    /** The maximum number of holdings in one status. */
    public static final int HOLDINGS_MAX = 1_000;

    public StorageStatus {
        holdings = List.copyOf(holdings);
    }
}
