package io.waystation.spi.site;

/**
 * The disaster-recovery status of one open replica.
 *
 * @param committed the end of the records that this replica has applied
 * @param isMaster whether the replica is the master within its site
 * @param obstacle the reason why the replica would refuse writes as master; empty if it would
 *     accept them
 * @param address the {@code host:port} at which clients reach the replica
 * @param featureLevel the feature level of the replica's cluster
 */
public record SiteStatus(
        SiteRole role,
        SiteEpoch epoch,
        LogPoint committed,
        boolean isMaster,
        String obstacle,
        String address,
        int featureLevel) {}
