package io.waystation.spi.cluster;

import io.waystation.spi.Check;

/**
 * A version of the storage formats and inter-node messages. A release reads every level up to
 * {@link #LATEST}, and writes only what the active level of its cluster permits.
 *
 * @param number at least 1; it can exceed that of {@link #LATEST} if the level comes from a newer
 *     release
 */
public record FeatureLevel(int number) {

    /**
     * The lowest level at which a node runs, that of release 1.2.0. Older data is raised to it when
     * it is opened.
     */
    public static final FeatureLevel BASE = new FeatureLevel(6);

    /** The formats added by 2.0.0, which is not released yet. New formats go into this level. */
    public static final FeatureLevel V7 = new FeatureLevel(7);

    /**
     * The highest level that this release supports. Do not gate a feature on this constant; use a
     * numbered one such as {@link #V7}.
     */
    public static final FeatureLevel LATEST = V7;

    /** What an operator can do about a node, site or witness that is below {@link #BASE}. */
    public static final String WAYS_FORWARD =
            "Either stop all nodes and upgrade them together, or roll through each release up to"
                    + " 1.2.0 and run 'waystation cluster finalize-upgrade' after each.";

    public FeatureLevel {
        Check.input(number >= 1, "A feature level must be 1 or greater: %s", number);
    }

    /** Returns whether this level includes everything in {@code other}. */
    public boolean isAtLeast(FeatureLevel other) {
        return number >= other.number;
    }

    @Override
    public String toString() {
        return Integer.toString(number);
    }
}
