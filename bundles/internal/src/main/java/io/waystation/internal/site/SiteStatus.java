package io.waystation.internal.site;

/**
 * The disaster-recovery status of one open replica.
 *
 * @param committed the end of the records that this replica knows to be committed at its site,
 *     including those that wait for the mirror site
 * @param isMaster whether the replica is the master within its site
 * @param obstacle the reason why the replica would refuse writes as master; empty if it would
 *     accept them
 * @param address the {@code host:port} at which clients reach the replica
 * @param featureLevel the feature level of the replica's cluster
 * @param exposed the end of the records that this replica has applied, which clients can see. It is
 *     before {@code committed} only while records wait for the mirror site
 * @param synchronousFrom the end of the record that made the log synchronous, or that started the
 *     current epoch of a synchronous log; -1 if the log is asynchronous. A mirror whose log reaches
 *     the primary's value has everything that the primary has acknowledged or delivered
 * @param heldMs how long the oldest record has been waiting for the mirror site; 0 if none waits
 */
public record SiteStatus(
        SiteRole role,
        SiteEpoch epoch,
        LogPoint committed,
        boolean isMaster,
        String obstacle,
        String address,
        int featureLevel,
        LogPoint exposed,
        long synchronousFrom,
        long heldMs) {
    /** The {@link #obstacle} of a primary that cannot rule out a failover. Nodes exchange it. */
    public static final String AWAITING_OTHER_SITE =
            "the broker is checking whether the other site has taken over";

    /** Creates the status of a replica whose log is mirrored asynchronously. */
    public SiteStatus(
            SiteRole role,
            SiteEpoch epoch,
            LogPoint committed,
            boolean isMaster,
            String obstacle,
            String address,
            int featureLevel) {
        this(role, epoch, committed, isMaster, obstacle, address, featureLevel, committed, -1, 0);
    }

    public boolean isAwaitingOtherSite() {
        return obstacle.equals(AWAITING_OTHER_SITE);
    }

    /** Returns whether the primary exposes a record only after the mirror has committed it. */
    public boolean isSynchronous() {
        return synchronousFrom >= 0;
    }
}
