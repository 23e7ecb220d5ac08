package io.waystation.spi.site;

/** The role of a site in one group. */
public enum SiteRole {
    /** Accepts writes; the group has not been linked to another site. */
    UNLINKED,
    /** Accepts writes. */
    PRIMARY,
    /** The site was the primary, and has detected that the other site has a later epoch. */
    FENCED,
    /** Accepts only the primary's records. */
    MIRROR,
    /** Cannot follow the primary and waits for a snapshot. Only an operator can promote it. */
    STALE
}
