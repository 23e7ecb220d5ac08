package io.waystation.internal.site;

/** The disaster-recovery role of a site for one broker group. */
public enum SiteRole {
    /** The site accepts writes, and the group has not been linked to another site. */
    UNLINKED,
    /** The site is the primary of two linked sites and accepts writes. */
    PRIMARY,
    /** The site was the primary, and has detected that the other site has a later epoch. */
    FENCED,
    /** The site accepts only the records that it replicates from the primary site. */
    MIRROR,
    /**
     * The site cannot replicate from the primary and waits for a snapshot to replace its data. Only
     * an operator can promote it.
     */
    STALE
}
