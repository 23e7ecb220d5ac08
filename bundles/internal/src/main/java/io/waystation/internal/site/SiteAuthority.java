package io.waystation.internal.site;

import io.waystation.spi.log.BatchRecord;

import org.osgi.annotation.versioning.ProviderType;

import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Controls whether a replica may accept writes under disaster recovery between two sites. No method
 * blocks. Methods that return a future work only on the master of a site, and the future completes
 * when the records that they write are committed at that site. If the future fails, the records may
 * still commit, so check {@link SiteGroup#status}.
 */
@ProviderType
public interface SiteAuthority {
    /**
     * A write permit, which limits how long and how much a primary site may write in one {@link
     * SiteEpoch}.
     *
     * @param epoch the number of the site epoch to which the permit applies
     * @param untilNs the time at which the site's lease expires, on the node's monotonic clock;
     *     ignored if no witness is configured to arbitrate between the sites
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
     * The parameters of a promotion, in which a site starts a new {@link SiteEpoch} as primary
     * without the consent of the other site.
     *
     * @param epoch the expected number of this site's current epoch; the promotion fails if the
     *     site is in a different epoch
     * @param logId the id to give the log; used only if the log has never been linked to another
     *     site
     * @param nextEpoch the number of the new epoch, which must be higher than any that either site
     *     may have used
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
     * @param externalAddress that master's address for external clients, which may be empty
     */
    void observe(int epoch, String primaryAddress, String primaryZone, String externalAddress);

    /**
     * Makes a primary wait for {@link #observe} as after a restart, because its site was down. It
     * has no effect if a witness or {@code dr.startupWaitMs} limits that wait.
     */
    void awaitOtherSite();

    /**
     * Reports the feature level of the other site. Entries of the latest level are written only
     * once both sites have it.
     */
    void observeFeatureLevel(int level);

    /**
     * Replaces the write permit. If a witness is configured to arbitrate between the sites, a
     * primary accepts writes only while it has a permit.
     */
    void permit(Permit permit);

    /**
     * Allows a slave to serve reads until the site's lease, which its master holds, expires.
     *
     * @param untilNs the time at which the lease expires, on this node's monotonic clock
     */
    void permitReads(int epoch, long untilNs);

    /**
     * Reports the end of the log that the mirror site has committed. A synchronous primary then
     * acknowledges and delivers the records up to that point. The report is ignored unless the
     * epoch is current and a waiting record has that end position and checksum. It is also dropped
     * if the group is overloaded, so repeat it at every contact with the mirror.
     *
     * @param epoch the number of this site's current epoch
     */
    void confirm(int epoch, LogPoint mirrored);

    /**
     * Makes the log synchronous: every later record is acknowledged and delivered only after {@link
     * #confirm}. The mode is a log record, so it survives restarts, new masters and switchovers,
     * until {@link #waiveMirror} or a promotion ends it. This site must be the primary, and the
     * other site must have reported its level.
     *
     * @param epoch the expected number of the current site epoch
     * @return the end of the record. Once the mirror's log reaches it, a failover loses nothing
     */
    CompletableFuture<LogPoint> requireMirror(int epoch);

    /**
     * Makes the log asynchronous, and releases the records that wait for the mirror site. The
     * caller must first ensure that the mirror is no longer considered complete. This site must be
     * the primary.
     *
     * @param epoch the expected number of the current site epoch
     * @param synchronousFrom the expected {@link SiteStatus#synchronousFrom}; the call fails with
     *     {@code RETRY} if it has changed, so that a delayed call cannot end a later period
     */
    CompletableFuture<LogPoint> waiveMirror(int epoch, long synchronousFrom);

    /**
     * Refuses new writes for the given duration. The future completes with the end of the log once
     * the writes in flight are committed. A new epoch or a new master ends the pause.
     */
    CompletableFuture<LogPoint> pause(long durationMs);

    /** Accepts writes again before the duration that was passed to {@link #pause} has elapsed. */
    void resume();

    /**
     * Starts the next epoch with the given site as primary. This site must be the primary and must
     * be paused. For a group that is not linked to another site yet, pass this site's name to start
     * the first epoch. For a group that is already mirrored to another site, pass the other site's
     * name; that site takes over when it applies the record that starts the epoch.
     *
     * @param end the result of {@link #pause}; the call fails if the log has grown since
     */
    CompletableFuture<LogPoint> assign(String primary, LogPoint end);

    /**
     * Appends the primary site's records, unchanged, to the log of this mirror site. Calls may be
     * pipelined.
     *
     * @param after the end of the record that precedes the given ones
     * @param records the records to append, at least one; they must not be modified afterwards
     */
    CompletableFuture<LogPoint> append(LogPoint after, List<BatchRecord> records);

    /**
     * Promotes this mirror site to primary without the consent of the other site. The log continues
     * after a gap, so that no position or offset of the lost site is used again.
     *
     * @param epoch the expected number of the current site epoch; the call fails if the site is in
     *     a different epoch
     */
    CompletableFuture<LogPoint> promote(int epoch);

    /**
     * Promotes this site to primary, whatever its current role. The caller must ensure that the
     * other site cannot write. The log continues after a gap, whose size is a fixed number of
     * positions times the increase in the epoch number. There is no gap if an empty log starts its
     * first epoch.
     */
    CompletableFuture<LogPoint> promote(Promotion promotion);

    /**
     * Makes the read-only copy of a group that is no longer mirrored writable. The log continues
     * after a gap and under a new id, so if the sites are paired again, neither log replaces the
     * other by itself.
     */
    CompletableFuture<LogPoint> detach();

    /**
     * Waits until the replication strategy accepts writes. After the gap of a promotion, it refuses
     * them until the controller has reserved new log positions. This does not check the site's role
     * or lease; see {@link SiteStatus#obstacle}.
     *
     * @return the end of the committed log; fails with {@code RETRY} and the strategy's reason
     *     after five seconds
     */
    CompletableFuture<LogPoint> awaitWritable();

    /**
     * Durably marks this site's log as {@link SiteRole#STALE}, so that it waits to be replaced with
     * a snapshot. If this site is a primary, it must be paused.
     *
     * @param primary the epoch of the other site
     * @param divergence the log position at which the two sites' logs diverge, or -1 if it is
     *     unknown. Records from this position on are quarantined. If the position is unknown, or if
     *     the snapshot lacks the records before it, the whole store is preserved when it is
     *     replaced
     */
    CompletableFuture<LogPoint> invalidate(SiteEpoch primary, long divergence);
}
