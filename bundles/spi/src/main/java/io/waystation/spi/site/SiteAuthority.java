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
     * Bounds the writes of a primary in one epoch.
     *
     * @param epoch number of the epoch
     * @param untilNs end of the site lease on the node's monotonic clock; ignored without a witness
     * @param bytesLimit highest {@link LogPoint#bytes} that the log may reach
     * @param throttledBytes writes slow down over this many bytes before the limit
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
     * Reports the state of the other site. This ends the wait of a restarted primary, and fences a
     * primary whose epoch is lower.
     *
     * @param epoch number of the other site's epoch
     * @param primaryAddress where clients reach its master if it is the primary; otherwise empty
     * @param primaryZone that master's zone, which local-first routes need
     */
    void observe(int epoch, String primaryAddress, String primaryZone);

    /**
     * Reports the feature level of the other site. A linked log gets a lineage once both sites are
     * at level 3.
     */
    default void observeFeatureLevel(int level) {}

    /** Replaces the permit. With a witness configured, a primary writes only while it has one. */
    void permit(Permit permit);

    /**
     * Lets a slave serve reads until its master's site lease ends, on this node's monotonic clock.
     */
    void permitReads(int epoch, long untilNs);

    /**
     * Refuses new writes for a time, and completes with the end of the log once those in flight are
     * committed. A new epoch or a new master ends the pause.
     */
    CompletableFuture<LogPoint> pause(long durationMs);

    /** Ends a pause early. */
    void resume();

    /**
     * On a paused primary, starts the next epoch. An unlinked group names its own site to start the
     * first epoch. A linked group names the other site, which takes over when it applies the
     * record.
     *
     * @param end what {@link #pause} returned; the call fails if the log has grown since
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
     * Makes this site the primary, whatever its role. The caller ensures that the other site cannot
     * write. The log continues after one gap for each epoch up to the new one; only the first epoch
     * of an empty log has none.
     */
    default CompletableFuture<LogPoint> promote(Promotion promotion) {
        return CompletableFuture.failedFuture(new UnsupportedOperationException("promote"));
    }

    /**
     * Durably marks a log as {@link SiteRole#STALE}. A primary must be paused.
     *
     * @param primary the epoch of the other site
     * @param divergence records from this position on are quarantined; -1 if it is unknown. In that
     *     case, or if the snapshot lacks the records before it, the whole store is kept when it is
     *     replaced
     */
    CompletableFuture<LogPoint> invalidate(SiteEpoch primary, long divergence);
}
