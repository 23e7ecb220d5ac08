package io.waystation.spi.site;

/**
 * A period in which one site is the primary of a group. A record in the group's log starts it.
 *
 * @param logId chosen at random when the group is first linked; identifies the log at both sites
 * @param number starts at 1 and grows with every switchover and failover
 * @param primary name of the site that may write
 * @param position of the record that starts this epoch
 * @param forkPosition end of the log before that record; less than {@code position} after a
 *     failover
 * @param parentPosition of the record that started the previous epoch; -1 in the first epoch
 */
public record SiteEpoch(
        long logId,
        int number,
        String primary,
        long position,
        long forkPosition,
        long parentPosition) {
    /** The epoch of a log that has never been linked. */
    public static final SiteEpoch NONE = new SiteEpoch(0, 0, "", -1, 0, -1);

    /** Returns whether the log belongs to a pair of sites. */
    public boolean isLinked() {
        return number > 0;
    }

    /**
     * Returns the position from which a log in this epoch may differ from one in a rival epoch, if
     * neither was restored or rolled back. Only a comparison of lineages or records is proof.
     */
    public long divergenceFrom(SiteEpoch winner) {
        return winner.parentPosition == position
                ? winner.forkPosition
                : Math.min(forkPosition, winner.forkPosition);
    }
}
