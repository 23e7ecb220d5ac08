package io.waystation.spi.site;

/**
 * The state of one open replica.
 *
 * @param committed end of what this replica has applied
 * @param isMaster whether it is the master within its site
 * @param obstacle why it would refuse writes as master; empty if it would accept them
 * @param address {@code host:port} for clients
 * @param featureLevel of its cluster
 */
public record SiteStatus(
        SiteRole role,
        SiteEpoch epoch,
        LogPoint committed,
        boolean isMaster,
        String obstacle,
        String address,
        int featureLevel) {}
