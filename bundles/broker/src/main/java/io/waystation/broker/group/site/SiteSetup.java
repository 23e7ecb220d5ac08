package io.waystation.broker.group.site;

import io.waystation.spi.GroupName;

import java.util.Set;

/**
 * The disaster-recovery settings that the broker enforces.
 *
 * @param site name of this node's site; empty without disaster recovery
 * @param initialPrimary the site that writes to a group that has never been linked
 * @param hasPeer whether a link to another site is configured
 * @param startupWaitMs how long a restarted primary waits for the other site before it writes
 * @param requiresLease whether a witness is configured
 * @param groups the names of the groups that are mirrored between the sites; empty if all are
 */
public record SiteSetup(
        String site,
        String initialPrimary,
        boolean hasPeer,
        long startupWaitMs,
        boolean requiresLease,
        Set<String> groups) {
    /** The settings of a node without disaster recovery. */
    public static final SiteSetup NONE = new SiteSetup("", "", false, 0, false);

    /** Creates settings under which all groups are mirrored between the two sites. */
    public SiteSetup(
            String site,
            String initialPrimary,
            boolean hasPeer,
            long startupWaitMs,
            boolean requiresLease) {
        this(site, initialPrimary, hasPeer, startupWaitMs, requiresLease, Set.of());
    }

    /** Returns whether a group is mirrored between the two sites. */
    public boolean links(GroupName group) {
        return groups.isEmpty() || groups.contains(group.value());
    }

    /**
     * Returns the settings that apply to one group. For a group that is not linked to the other
     * site, this site is always the primary.
     */
    public SiteSetup of(GroupName group) {
        return links(group) ? this : new SiteSetup(site, site, false, 0, false);
    }
}
