package io.waystation.drlink;

import io.waystation.spi.cluster.FeatureLevel;
import io.waystation.spi.log.Lineage;
import io.waystation.spi.site.LogPoint;
import io.waystation.spi.site.LogSource;

/**
 * Finds how much of this replica's log the other site has. Positions and site epochs prove nothing,
 * because a restored or rolled-back site uses them again. Thread-safe; blocks.
 *
 * @param other the other site's master
 */
record ForkSearch(LinkContext context, Sighting other) {
    /** Nothing is proven to be at the other site. */
    static final long UNKNOWN = -1;

    /** Returns the position up to which both logs are proven identical, or {@link #UNKNOWN}. */
    long commonPosition() {
        Lineage own = context.group().source().lineage();
        if (own.endPosition() == 0) {
            return 0;
        }
        if (!own.epochs().isEmpty() && other.status().featureLevel() >= FeatureLevel.V3.number()) {
            Lineage.Comparison comparison = own.compare(other.remote().lineage(context.name()));
            if (comparison.relation() != Lineage.Relation.UNKNOWN) {
                return comparison.commonPosition() > 0 ? comparison.commonPosition() : UNKNOWN;
            }
        }
        return bisect(own.endPosition());
    }

    /** Compares record checksums, with at most one request for each bit of a position. */
    private long bisect(long endPosition) {
        long common = UNKNOWN;
        long low = 1;
        long high = endPosition;
        while (low <= high) {
            long middle = (low + high) >>> 1;
            LogPoint point = context.group().source().pointAtOrBefore(middle).orElse(null);
            if (point != null && point.position() >= low) {
                LogSource.Match match = other.remote().match(context.name(), point);
                if (match == LogSource.Match.DIVERGED) {
                    high = point.position() - 1;
                    continue;
                }
                common = match == LogSource.Match.PREFIX ? point.position() : common;
            }
            low = middle + 1;
        }
        return common;
    }
}
