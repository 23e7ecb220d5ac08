package io.waystation.internal.site;

/**
 * A period during which one site is the primary of a broker group. Each epoch starts with a record
 * in the group's log.
 *
 * @param logId the id of the log at both sites, which is chosen at random when the group is first
 *     linked to another site
 * @param number the epoch number, which starts at 1 and increases with every switchover and
 *     failover
 * @param primary the name of the site that may write
 * @param position the position of the record that starts this epoch
 * @param forkPosition the end of the log before that record; less than {@code position} after a
 *     failover
 * @param parentPosition the position of the record that started the previous epoch; -1 in the first
 *     epoch
 */
public record SiteEpoch(
        long logId,
        int number,
        String primary,
        long position,
        long forkPosition,
        long parentPosition) {
    /** The placeholder epoch of a log that has never been linked to another site. */
    public static final SiteEpoch NONE = new SiteEpoch(0, 0, "", -1, 0, -1);

    /** Returns whether the log is linked to another site for disaster recovery. */
    public boolean isLinked() {
        return number > 0;
    }

    /**
     * Estimates the position from which a log in this epoch may differ from a log in the competing
     * epoch {@code winner}. The estimate assumes that neither log was restored or rolled back. To
     * be certain, compare the lineages or the records.
     */
    public long divergenceFrom(SiteEpoch winner) {
        return winner.parentPosition == position
                ? winner.forkPosition
                : Math.min(forkPosition, winner.forkPosition);
    }
}
