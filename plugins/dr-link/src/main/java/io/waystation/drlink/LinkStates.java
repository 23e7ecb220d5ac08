package io.waystation.drlink;

import io.waystation.internal.site.DisasterRecovery;
import io.waystation.internal.site.DisasterRecovery.Protection;
import io.waystation.internal.site.LogPoint;
import io.waystation.internal.site.MirrorSeed;
import io.waystation.internal.site.SeedingProgress;
import io.waystation.internal.site.SiteEpoch;
import io.waystation.internal.site.SiteRole;
import io.waystation.spi.GroupName;
import io.waystation.spi.text.Text;

import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * Derives the state of a broker group's disaster-recovery link from the nodes' latest status
 * reports. Thread-safe; does not block.
 */
record LinkStates(LinkOptions options, Topology topology) {
    static final String MIRRORING = "mirroring";

    private static final Condition UNCONFIRMED =
            new Condition(
                    "disconnected",
                    Text.of(
                            "MIRROR_UNVERIFIED",
                            "The primary has not confirmed yet that the mirror's log matches its"
                                    + " own"));

    private record Condition(String state, Text detail) {}

    private SeedingProgress seeding(GroupName group, String mirror) {
        // The member with the lowest node id receives the snapshot from the primary.
        return topology.replicas(mirror, group).stream()
                .min(Comparator.comparing(replica -> replica.node().node()))
                .map(replica -> replica.group().seeding())
                .orElse(SeedingProgress.NONE);
    }

    SiteEpoch epoch(GroupName group) {
        return newestEpoch(lastKnown(group));
    }

    private List<ReplicaView> lastKnown(GroupName group) {
        return options.sites().keySet().stream()
                .flatMap(site -> topology.lastKnown(site, group).stream())
                .toList();
    }

    private static SiteEpoch newestEpoch(List<ReplicaView> known) {
        return known.stream()
                .map(sighting -> sighting.status().epoch())
                .max(Comparator.comparingInt(SiteEpoch::number))
                .orElse(SiteEpoch.NONE);
    }

    DisasterRecovery.LinkState of(GroupName group) {
        List<ReplicaView> known = lastKnown(group);
        SiteEpoch epoch = newestEpoch(known);
        String primary =
                epoch.isLinked()
                        ? epoch.primary()
                        : known.stream()
                                .filter(sighting -> sighting.status().role() == SiteRole.UNLINKED)
                                .map(sighting -> sighting.node().site())
                                .findFirst()
                                .orElse("");
        if (!options.sites().containsKey(primary)) {
            return withoutPrimary(group, primary, epoch);
        }
        String mirror = options.otherThan(primary);
        Condition condition = condition(group, epoch, primary, mirror);
        DisasterRecovery.Lag lag =
                condition.equals(UNCONFIRMED)
                        ? DisasterRecovery.Lag.UNKNOWN
                        : lag(group, epoch, mirror);
        Text detail =
                Text.join(
                        ". ",
                        Stream.of(condition.detail, advice(group))
                                .filter(text -> !text.isEmpty())
                                .toList());
        Protection protection =
                epoch.isLinked()
                        ? new LossEstimates(options, topology, group, epoch).estimate(lag)
                        : unlinked(group);
        return new DisasterRecovery.LinkState(
                group,
                primary,
                mirror,
                epoch.number(),
                condition.state,
                lag,
                detail,
                protection,
                seeding(group, mirror));
    }

    private DisasterRecovery.LinkState withoutPrimary(
            GroupName group, String primary, SiteEpoch epoch) {
        Text detail =
                problem(topology.replicas(options.site(), group).stream())
                        .or(() -> topology.failure(options.peerSite()).map(Text::plain))
                        .orElse(
                                Text.of(
                                        "NO_PRIMARY_SITE",
                                        "Neither site is the primary: check dr.primary, dr.site"
                                                + " and the group's name at both sites"));
        Protection protection = unlinked(group);
        return new DisasterRecovery.LinkState(
                group,
                primary,
                "",
                epoch.number(),
                "unlinked",
                DisasterRecovery.Lag.UNKNOWN,
                detail,
                protection,
                SeedingProgress.NONE);
    }

    private Protection unlinked(GroupName group) {
        return new Protection(
                options.mode(group).name().toLowerCase(Locale.ROOT),
                "unknown",
                "unknown",
                -1,
                Text.of("MIRROR_MISSING", "The group has no mirror yet."));
    }

    /**
     * Returns advice for the operator if the sites cannot agree on a primary, or an empty text
     * otherwise.
     */
    private Text advice(GroupName group) {
        List<ReplicaView> masters =
                options.sites().keySet().stream()
                        .sorted()
                        .flatMap(site -> topology.master(site, group).stream())
                        .toList();
        if (masters.size() == 1) {
            ReplicaView only = masters.getFirst();
            String site = only.node().site();
            if (only.status().isAwaitingOtherSite()) {
                return Text.of(
                        "SITE_AWAITS_OTHER",
                        "Site {0} was down, and refuses clients until it knows that site {1} has"
                                + " not taken over. Start or reconnect site {1}. If that site is"
                                + " lost, run {2}",
                        site,
                        options.otherThan(site),
                        Advice.failover(site, group));
            }
            SiteRole role = only.status().role();
            return role == SiteRole.FENCED || role == SiteRole.STALE
                    ? Advice.ifLost(options.otherThan(site), site, group)
                    : Text.EMPTY;
        }
        return adviceOnConflict(group, masters);
    }

    private static Text adviceOnConflict(GroupName group, List<ReplicaView> masters) {
        if (masters.size() == 2 && masters.stream().allMatch(ReplicaView::isPrimary)) {
            return Text.of(
                    "SITES_BOTH_PRIMARY",
                    "Both sites are primaries. Move the copy of one to its quarantine with {0}",
                    commands(masters, site -> Advice.reseed(site, group)));
        }
        List<ReplicaView> copies =
                masters.stream()
                        .filter(master -> master.status().committed().position() > 0)
                        .toList();
        if (copies.isEmpty()
                || masters.stream()
                        .anyMatch(master ->
                                master.isPrimary()
                                        || master.status().role() == SiteRole.UNLINKED)) {
            return Text.EMPTY;
        }
        return Text.of(
                "SITES_NO_PRIMARY",
                "Neither site is the primary. Unless a switchover is in progress, choose the copy"
                    + " to continue with: {0}. What only the other site has is quarantined there",
                commands(copies, site -> Advice.failover(site, group)));
    }

    private static Text commands(List<ReplicaView> masters, UnaryOperator<String> forSite) {
        return masters.stream()
                .map(master -> Text.plain(forSite.apply(master.node().site())))
                .reduce((first, second) -> Text.of("COMMAND_OR", "{0} or {1}", first, second))
                .orElse(Text.EMPTY);
    }

    private static Optional<Text> problem(Stream<ReplicaView> replicas) {
        return replicas.map(replica -> replica.group().problem())
                .filter(text -> !text.isEmpty())
                .findFirst();
    }

    private Condition condition(
            GroupName group, SiteEpoch epoch, String primarySite, String mirrorSite) {
        List<ReplicaView> mirrors = topology.replicas(mirrorSite, group);
        // The mirror's problem must not hide the primary's, which may name the remedy for both.
        Text problem =
                Text.join(
                        ". ",
                        Stream.of(mirrors, topology.replicas(primarySite, group))
                                .flatMap(site -> problem(site.stream()).stream())
                                .distinct()
                                .toList());
        if (mirrors.stream().anyMatch(LinkStates::isSeeding)) {
            return new Condition("seeding", problem);
        }
        ReplicaView primary = topology.master(primarySite, group).orElse(null);
        ReplicaView mirror = topology.master(mirrorSite, group).orElse(null);
        if (primary == null || mirror == null) {
            Text missing = topology.noMaster(primary == null ? primarySite : mirrorSite, group);
            return new Condition(
                    "disconnected",
                    problem.isEmpty() ? missing : Text.concat(problem, ". ", missing));
        }
        if (!problem.isEmpty() || !epoch.isLinked()) {
            return new Condition(epoch.isLinked() ? "blocked" : "unlinked", problem);
        }
        if (!primary.isPrimary() || !mirror.mirrors(primary.status().epoch())) {
            return new Condition(
                    "blocked",
                    Text.plain("Site " + describe(primary) + "; site " + describe(mirror)));
        }
        // A negative lag means that the primary has not confirmed that the mirror's log is a prefix
        // of its own.
        if (primary.group().lagMs() < 0) {
            return UNCONFIRMED;
        }
        if (primary.node().hasWitness() != mirror.node().hasWitness()) {
            return new Condition(
                    MIRRORING,
                    Text.of("WITNESS_AT_ONE_SITE", "dr.witness is set at only one site"));
        }
        return new Condition(
                MIRRORING,
                topology.failure(LinkOptions.WITNESS)
                        .map(text ->
                                Text.of(
                                        "WITNESS_UNREACHABLE",
                                        "The witness is unreachable. {0}",
                                        text))
                        .orElse(Text.plain(primary.status().obstacle())));
    }

    private static String describe(ReplicaView master) {
        SiteEpoch epoch = master.status().epoch();
        return "%s is %s in epoch %s of log %x"
                .formatted(
                        master.node().site(),
                        master.status().role(),
                        epoch.number(),
                        epoch.logId());
    }

    private static boolean isSeeding(ReplicaView replica) {
        return replica.isOpen()
                ? replica.status().role() == SiteRole.STALE
                : replica.group().seed().phase() == MirrorSeed.Phase.RETIRED;
    }

    private DisasterRecovery.Lag lag(GroupName group, SiteEpoch epoch, String mirrorSite) {
        Optional<ReplicaView> primary =
                topology.lastKnown(epoch.primary(), group).filter(ReplicaView::isPrimary);
        Optional<ReplicaView> mirror =
                topology.lastKnown(mirrorSite, group).filter(replica -> replica.hasPrefixOf(epoch));
        if (primary.isEmpty() || mirror.isEmpty()) {
            return DisasterRecovery.Lag.UNKNOWN;
        }
        LogPoint ahead = primary.get().status().committed();
        LogPoint behind = mirror.get().status().committed();
        // The two sites' status reports are taken at different times, so the mirror can appear to
        // be ahead of the primary.
        return ahead.bytes() <= behind.bytes()
                ? new DisasterRecovery.Lag(0, 0, 0)
                : new DisasterRecovery.Lag(
                        ahead.messages() - behind.messages(),
                        ahead.bytes() - behind.bytes(),
                        primary.get().group().lagMs());
    }
}
