package io.waystation.management.recovery.site;

import java.util.List;

/**
 * The DR link as one node sees it at one time. Immutable.
 *
 * @param site the name of this node's site
 */
public record LinkObservation(String site, List<Sites.Link> links, List<Sites.SiteNode> nodes) {
    /** What a site without a link observes. */
    public static final LinkObservation NONE = new LinkObservation("", List.of(), List.of());

    /** Returns whether the mirror of a linked group does not follow its primary. */
    public boolean isInterrupted() {
        return links.stream()
                .anyMatch(link -> !List.of("mirroring", "unlinked").contains(link.state()));
    }

    /**
     * Returns whether this site mirrors a group, and reaches no master of it at the primary site.
     */
    public boolean lacksPrimary(String group) {
        return links.stream()
                        .anyMatch(link -> link.group().equals(group) && link.mirror().equals(site))
                && nodes.stream()
                        .noneMatch(node ->
                                !node.site().equals(site) && node.masterOf().contains(group));
    }
}
