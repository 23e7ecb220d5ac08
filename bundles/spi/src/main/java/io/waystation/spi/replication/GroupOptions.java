package io.waystation.spi.replication;

import io.waystation.spi.Check;
import io.waystation.spi.WaystationException;

import java.util.HashMap;
import java.util.Locale;
import java.util.Map;

/**
 * What the configuration of a group tells its strategy.
 *
 * @param minInSync the smallest in-sync set with which new writes are taken, at least 1
 * @param belowMinimum what happens with a smaller one
 * @param inSyncLagMs a slave that holds the commit back longer leaves the in-sync set; from 1
 */
public record GroupOptions(int minInSync, BelowMinimum belowMinimum, int inSyncLagMs) {
    public static final GroupOptions DEFAULT = new GroupOptions(2, BelowMinimum.REFUSE, 1000);

    /**
     * Beside these, where a strategy can also keep the promise of another: the name of the one
     * whose promise the group goes by.
     */
    public static final String STRATEGY = "strategy";

    /** Beside these, under each strategy: the age in hours at which messages go; 0 for none. */
    public static final String RETENTION_HOURS = "retentionHours";

    /** Likewise, the size of the log beyond which the oldest messages go; 0 for none. */
    public static final String RETENTION_BYTES = "retentionBytes";

    private static final String MIN_IN_SYNC = "minInSync";
    private static final String BELOW_MINIMUM = "belowMinimum";
    private static final String IN_SYNC_LAG_MS = "inSyncLagMs";

    /** What a master does when too few replicas are in sync. */
    public enum BelowMinimum {
        /** Takes no writes. */
        REFUSE,
        /** Goes on with those that there are, and raises an alarm. */
        DEGRADE
    }

    public GroupOptions {
        Check.input(minInSync >= 1, "minInSync is %s: must be at least 1", minInSync);
        Check.input(inSyncLagMs >= 1, "inSyncLagMs is %s: must be at least 1", inSyncLagMs);
    }

    /** By name, as settings and the configuration document write them. */
    public Map<String, String> asMap() {
        return Map.of(
                MIN_IN_SYNC, Integer.toString(minInSync),
                BELOW_MINIMUM, belowMinimum.name().toLowerCase(Locale.ROOT),
                IN_SYNC_LAG_MS, Integer.toString(inSyncLagMs));
    }

    /**
     * What holds when others are set over these.
     *
     * @param others by name; names that are not known here are left out, whoever set them knew more
     * @throws io.waystation.spi.WaystationException ({@code ERROR}) when a value makes no sense
     */
    public GroupOptions with(Map<String, String> others) {
        try {
            Map<String, String> all = new HashMap<>(asMap());
            all.putAll(others);
            return new GroupOptions(
                    Integer.parseInt(all.getOrDefault(MIN_IN_SYNC, "")),
                    BelowMinimum.valueOf(
                            all.getOrDefault(BELOW_MINIMUM, "").toUpperCase(Locale.ROOT)),
                    Integer.parseInt(all.getOrDefault(IN_SYNC_LAG_MS, "")));
        } catch (IllegalArgumentException e) {
            throw new WaystationException(
                    WaystationException.Category.ERROR, "options of a group: " + others, e);
        }
    }
}
