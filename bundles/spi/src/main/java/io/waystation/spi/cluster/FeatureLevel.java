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

    /** The formats of the first release. */
    public static final FeatureLevel V1 = new FeatureLevel(1);

    /** The formats added by the second release. */
    public static final FeatureLevel V2 = new FeatureLevel(2);

    /** The formats added by the third release. */
    public static final FeatureLevel V3 = new FeatureLevel(3);

    /** The formats added by the fourth release, 1.0.0. */
    public static final FeatureLevel V4 = new FeatureLevel(4);

    /** The formats added by the fifth release, 1.1.0. */
    public static final FeatureLevel V5 = new FeatureLevel(5);

    /** The formats added by the sixth release, 1.2.0. */
    public static final FeatureLevel V6 = new FeatureLevel(6);

    /** The formats added by 2.0.0, which is not released yet. New formats go into this level. */
    public static final FeatureLevel V7 = new FeatureLevel(7);

    /**
     * The highest level that this release supports. Do not gate a feature on this constant; use a
     * numbered one such as {@link #V2}.
     */
    public static final FeatureLevel LATEST = V7;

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
