package io.waystation.spi.site;

/**
 * The state of one open replica.
 *
 * @param committed the end of the records that this replica has applied
 * @param isMaster whether it is the master within its site
 * @param obstacle the reason why it would refuse writes as master; empty if it would accept them
 * @param address {@code host:port} for clients
 * @param featureLevel the feature level of its cluster
 */
public record SiteStatus(
        SiteRole role,
        SiteEpoch epoch,
        LogPoint committed,
        boolean isMaster,
        String obstacle,
        String address,
        int featureLevel) {}
