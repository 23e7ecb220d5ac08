package io.waystation.drlink;

import io.waystation.internal.log.Lineage;
import io.waystation.internal.site.LogPoint;
import io.waystation.internal.site.LogSource;

/**
 * Finds the longest common prefix of this replica's log and the other site's log. Equal positions
 * and site epochs do not prove that the records are equal, because a restored or rolled-back site
 * reuses both. Thread-safe; its methods block.
 *
 * @param other the other site's master
 */
record ForkSearch(LinkContext context, ReplicaView other) {
    /** The result if no common prefix could be proven. */
    static final long UNKNOWN = -1;

    /** Returns the position up to which both logs are proven identical, or {@link #UNKNOWN}. */
    long commonPosition() {
        Lineage own = context.group().source().lineage();
        if (own.endPosition() == 0) {
            return 0;
        }
        if (!own.epochs().isEmpty()) {
            Lineage.Comparison comparison = own.compare(other.remote().lineage(context.name()));
            if (comparison.relation() != Lineage.Relation.UNKNOWN) {
                return comparison.commonPosition() > 0 ? comparison.commonPosition() : UNKNOWN;
            }
        }
        return bisect(own.endPosition());
    }

    /**
     * Finds the common prefix by a binary search that compares record checksums with the other
     * site. The number of requests is logarithmic in {@code endPosition}.
     */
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
