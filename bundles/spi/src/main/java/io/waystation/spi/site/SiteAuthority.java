package io.waystation.spi.site;

import io.waystation.spi.log.BatchRecord;

import org.osgi.annotation.versioning.ProviderType;

import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Controls a replica's permission to write. No method blocks. Methods that return a future work
 * only on the master of a site, and complete when their records are committed there. After a
 * failure the records may still commit: check {@link SiteGroup#status}.
 */
@ProviderType
public interface SiteAuthority {
    /**
     * Limits how long and how much a primary site may write in one {@link SiteEpoch}.
     *
     * @param epoch the number of the epoch
     * @param untilNs the end of the site lease on the node's monotonic clock; ignored if no witness
     *     is configured
     * @param bytesLimit the highest {@link LogPoint#bytes} that the log may reach
     * @param throttledBytes writes are throttled once the log is within this many bytes of the
     *     limit
     */
    record Permit(int epoch, long untilNs, long bytesLimit, long throttledBytes) {
        /** Creates a permit without throttling. */
        public Permit(int epoch, long untilNs, long bytesLimit) {
            this(epoch, untilNs, bytesLimit, 0);
        }
    }

    /**
     * The parameters of an epoch that a site starts without the consent of the other site.
     *
     * @param epoch the number of this site's current epoch; the promotion fails in any other
     * @param logId the id to give the log; used only if it has never been linked
     * @param nextEpoch the number of the new epoch, above any that either site may have used
     * @param knownPosition the last known end of the other site's log; 0 if it is unknown
     */
    record Promotion(int epoch, long logId, int nextEpoch, long knownPosition) {}

    /**
     * Reports the state of the other site. A restarted primary delays writes while it checks
     * whether the other site has taken over, and this report ends that delay. A primary whose epoch
     * is lower than the reported one is fenced.
     *
     * @param epoch the number of the other site's epoch
     * @param primaryAddress the client address of the other site's master if that site is the
     *     primary; otherwise empty
     * @param primaryZone that master's zone, which is needed to route local-first topics
     */
    void observe(int epoch, String primaryAddress, String primaryZone);

    /**
     * Reports the feature level of the other site. A log that is replicated between sites starts
     * recording its {@link io.waystation.spi.log.Lineage} only once both sites are at level 3.
     */
    default void observeFeatureLevel(int level) {}

    /**
     * Replaces the write permit. If a witness is configured to arbitrate between the sites, a
     * primary accepts writes only while it has a permit.
     */
    void permit(Permit permit);

    /**
     * Lets a slave serve reads until its master's site lease expires. {@code untilNs} is that time
     * on this node's monotonic clock.
     */
    void permitReads(int epoch, long untilNs);

    /**
     * Refuses new writes for the given duration. The future completes with the end of the log once
     * the writes in flight are committed. A new epoch or a new master ends the pause.
     */
    CompletableFuture<LogPoint> pause(long durationMs);

    /** Ends a pause early. */
    void resume();

    /**
     * Starts the next epoch with the given site as primary. This site must be the primary and must
     * be paused. For a group that is not linked to another site yet, pass this site's name to start
     * the first epoch. For a linked group, pass the other site's name; that site takes over when it
     * applies the record that starts the epoch.
     *
     * @param end the result of {@link #pause}; the call fails if the log has grown since
     */
    CompletableFuture<LogPoint> assign(String primary, LogPoint end);

    /**
     * On a mirror, appends the primary's records unchanged. Calls may be pipelined.
     *
     * @param after end of the preceding record
     * @param records not empty; must not be modified afterwards
     */
    CompletableFuture<LogPoint> append(LogPoint after, List<BatchRecord> records);

    /**
     * Makes a mirror the primary without the consent of the other site. The log continues after a
     * gap, so that no position or offset of the lost site is used again.
     *
     * @param epoch number of the epoch that ends; the call fails in any other
     */
    CompletableFuture<LogPoint> promote(int epoch);

    /**
     * Makes this site the primary, whatever its role. The caller must ensure that the other site
     * cannot write. The log skips one fixed-size range of positions for each epoch after its
     * current one, up to and including the new one. Nothing is skipped if an empty log starts its
     * first epoch.
     */
    default CompletableFuture<LogPoint> promote(Promotion promotion) {
        return CompletableFuture.failedFuture(new UnsupportedOperationException("promote"));
    }

    /**
     * Durably marks this site's log as {@link SiteRole#STALE}, so that it waits to be replaced with
     * a snapshot. If this site is a primary, it must be paused.
     *
     * @param primary the epoch of the other site
     * @param divergence the position from which records are quarantined, or -1 if it is unknown. If
     *     it is unknown, or if the snapshot lacks the records before it, the whole store is
     *     preserved when it is replaced
     */
    CompletableFuture<LogPoint> invalidate(SiteEpoch primary, long divergence);
}
