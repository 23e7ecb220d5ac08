package io.waystation.management.lifecycle.resilience;

import io.waystation.internal.site.SiteConfiguration;
import io.waystation.management.lifecycle.resilience.Finding.Kind;
import io.waystation.management.lifecycle.resilience.ResilienceReport.SiteLoss;
import io.waystation.management.recovery.site.SiteOverview;
import io.waystation.management.recovery.site.Sites;
import io.waystation.spi.text.Text;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Evaluates what the loss of a whole site would cost. Immutable.
 *
 * @param links the state of the link of each mirrored group
 * @param nodes the nodes of both sites, and the witness
 * @param gaps what has not followed at the other site, each with its remedy
 */
record SiteCheck(
        SiteOverview overview,
        List<Sites.Link> links,
        List<Sites.SiteNode> nodes,
        List<Text> gaps) {
    private static final String WITNESS = "witness";

    /** Returns the worst outcome among the broker groups. */
    SiteLoss loss() {
        if (overview.state() != SiteOverview.State.PAIRED) {
            return SiteLoss.SINGLE_SITE;
        }
        return groups().stream().map(this::loss).max(Enum::compareTo).orElse(SiteLoss.UNKNOWN);
    }

    private SiteLoss loss(String group) {
        Sites.Link link = link(group).orElse(null);
        if (link == null || !isFollowing(link)) {
            return SiteLoss.UNPROTECTED;
        }
        if (link.modeInForce().equals("unknown")) {
            return SiteLoss.UNKNOWN;
        }
        // An asynchronous mirror without lag would lose nothing now, but that does not last.
        return link.modeInForce().equals("sync") && link.failoverLoss().equals("none")
                ? SiteLoss.NONE
                : SiteLoss.NEWEST_MESSAGES;
    }

    /** Returns whether either site could take over without an operator. */
    boolean failsOverAutomatically() {
        return overview.state() == SiteOverview.State.PAIRED
                && overview.change().isEmpty()
                && groupsThatRefuseLoss().isEmpty()
                && nodes.stream().anyMatch(node -> node.site().equals(WITNESS) && node.reachable())
                && hasMajority(overview.site())
                && hasMajority(overview.otherSite());
    }

    /** Returns the asynchronous groups whose mirror waits for an operator despite a witness. */
    private List<String> groupsThatRefuseLoss() {
        return "refuse".equals(overview.settings().get(SiteConfiguration.FAILOVER_LOSS))
                ? links.stream()
                        .filter(link -> link.mode().equals("async"))
                        .map(Sites.Link::group)
                        .toList()
                : List.of();
    }

    private boolean hasMajority(String site) {
        List<Sites.SiteNode> members =
                nodes.stream().filter(node -> node.site().equals(site)).toList();
        return members.stream().filter(Sites.SiteNode::reachable).count() > members.size() / 2;
    }

    List<Finding> findings() {
        if (overview.state() != SiteOverview.State.PAIRED) {
            return overview.state() == SiteOverview.State.PAIRING
                    ? List.of(Kind.SITE_PAIRING.of("", List.of(overview.otherSite())))
                    : List.of();
        }
        List<Finding> findings = new ArrayList<>();
        Kind.SITE_NODE_UNREACHABLE
                .ifAny(
                        "",
                        nodes.stream()
                                .filter(node -> !node.reachable())
                                .map(node -> node.site() + "@" + node.address())
                                .toList())
                .forEach(findings::add);
        if (nodes.stream().noneMatch(node -> node.site().equals(WITNESS))) {
            findings.add(Kind.SITE_FAILOVER_MANUAL.of("", List.of()));
        } else {
            Kind.SITE_FAILOVER_ASYNCHRONOUS
                    .ifAny("", groupsThatRefuseLoss())
                    .forEach(findings::add);
        }
        gaps.forEach(gap -> findings.add(Kind.SITE_GAP.of("", List.of(gap))));
        for (String group : groups()) {
            finding(group).ifPresent(findings::add);
        }
        for (SiteOverview.Group group : overview.groups()) {
            if (group.mirrored()
                    && group.mode().equals("sync")
                    && group.mirrorLoss().equals("refuse")) {
                findings.add(Kind.SITE_PAUSES_WRITES.of(group.group(), List.of()));
            }
        }
        return findings;
    }

    private Optional<Finding> finding(String group) {
        Sites.Link link = link(group).orElse(null);
        if (link == null) {
            boolean isExcluded =
                    overview.groups().stream()
                            .anyMatch(each -> each.group().equals(group) && !each.mirrored());
            return Optional.of(
                    isExcluded
                            ? Kind.SITE_NOT_MIRRORED.of(group, List.of())
                            : Kind.SITE_MIRROR_DOWN.of(group, List.of("unlinked")));
        }
        if (!isFollowing(link)) {
            return Optional.of(
                    Kind.SITE_MIRROR_DOWN
                            .of(group, List.of(link.state()))
                            .withDetail(link.detail().toString()));
        }
        if (link.mode().equals("async")) {
            return Optional.of(Kind.SITE_LOSES_MESSAGES.of(group, List.of(link.primary())));
        }
        return loss(group) == SiteLoss.NONE
                ? Optional.empty()
                : Optional.of(
                        Kind.SITE_NOT_SYNCHRONOUS
                                .of(group, List.of())
                                .withDetail(link.failoverDetail().toString()));
    }

    private static boolean isFollowing(Sites.Link link) {
        return link.state().equals("mirroring");
    }

    /** Returns the groups of this site, and those that only the other site has so far. */
    private List<String> groups() {
        return Stream.concat(
                        overview.groups().stream().map(SiteOverview.Group::group),
                        links.stream().map(Sites.Link::group))
                .distinct()
                .toList();
    }

    private Optional<Sites.Link> link(String group) {
        return links.stream().filter(link -> link.group().equals(group)).findFirst();
    }
}
