package io.waystation.broker.group.site;

/**
 * The disaster-recovery settings that the broker enforces.
 *
 * @param site name of this node's site; empty without disaster recovery
 * @param initialPrimary the site that writes to a group that has never been linked
 * @param hasPeer whether a link to another site is configured
 * @param startupWaitMs how long a restarted primary waits for the other site before it writes
 * @param requiresLease whether a witness is configured
 */
public record SiteSetup(
        String site,
        String initialPrimary,
        boolean hasPeer,
        long startupWaitMs,
        boolean requiresLease) {
    /** The settings of a node without disaster recovery. */
    public static final SiteSetup NONE = new SiteSetup("", "", false, 0, false);
}
