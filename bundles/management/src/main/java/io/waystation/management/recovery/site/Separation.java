package io.waystation.management.recovery.site;

import io.waystation.internal.site.DisasterRecovery;
import io.waystation.internal.site.SiteConfiguration;
import io.waystation.management.recovery.site.SitePlan.Kind;
import io.waystation.management.recovery.site.SitePlan.Step;
import io.waystation.spi.text.Text;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Plans how this site continues without the other: after unpairing, or after its loss. */
record Separation(LocalSite local, SiteExchange.View view) {
    /** Returns what happens to a group at each site when it is no longer mirrored. */
    static List<Step> effects(LocalSite local, SiteLedger ledger, String group) {
        String primary =
                local.links().stream()
                        .filter(link ->
                                link.group().value().equals(group) && !link.primary().isEmpty())
                        .map(DisasterRecovery.LinkState::primary)
                        .findFirst()
                        .orElse(ledger.configuration().primary());
        String mirror = primary.equals(ledger.site()) ? ledger.otherSite() : ledger.site();
        return List.of(Kind.KEEP_SERVING.with(group, primary), Kind.KEEP_COPY.with(mirror, group));
    }

    /** Returns whether both sites can unpair together, in steps. */
    boolean isMutual() {
        return view.other().isPresent() && view.laggingNode().isEmpty();
    }

    /**
     * Returns the witness if this site must stop it before it unpairs alone. This site then writes
     * without a lease, so the other site must no longer be able to take over.
     */
    Optional<String> witnessToStop() {
        return configuration()
                .witness()
                .filter(_ -> !isMutual() && local.links().stream().anyMatch(this::isPrimaryHere));
    }

    SitePlan planUnpair(boolean force) {
        List<Step> steps = new ArrayList<>();
        List<Text> obstacles = new ArrayList<>();
        local.links()
                .forEach(link -> steps.addAll(effects(local, view.ledger(), link.group().value())));
        configuration()
                .witness()
                .filter(_ -> isMutual() || witnessToStop().isPresent())
                .ifPresent(address -> steps.add(Kind.RETIRE_WITNESS.with(address)));
        steps.add(
                view.other().isPresent()
                        ? Kind.UNPAIR.with()
                        : Kind.UNPAIR_ALONE.with(view.ledger().otherSite()));
        SiteChange change = view.ledger().change();
        if (isMutual() && !change.isDone() && change.kind() != SiteChange.Kind.UNPAIR) {
            view.obstacle()
                    .ifPresent(obstacle ->
                            obstacles.add(
                                    Text.concat(
                                            obstacle,
                                            ", or cancel it with 'waystation dr" + " cancel'")));
        }
        if (view.isRefused() && !force) {
            obstacles.add(Text.concat(view.failure(), ", or add --force to unpair only this site"));
        }
        if (witnessToStop().isPresent() && !local.reaches(SiteConfiguration.WITNESS_SITE)) {
            obstacles.add(
                    view.other().isPresent()
                            ? Text.of(
                                    "WITNESS_AND_NODE_LOST",
                                    "Neither the witness nor {0} responds. Start one of them",
                                    view.laggingNode().orElseThrow())
                            : Text.of(
                                    "SITE_AND_WITNESS_LOST",
                                    "Neither the witness nor site {0} responds. If both are lost,"
                                            + " run 'waystation dr continue-alone' first",
                                    view.ledger().otherSite()));
        } else if (view.other().isEmpty()) {
            local.links().forEach(link -> unserved(link, force).ifPresent(obstacles::add));
        }
        return new SitePlan(steps, obstacles);
    }

    /** Returns an obstacle if the group might be left without a writer, or with two. */
    private Optional<Text> unserved(DisasterRecovery.LinkState link, boolean force) {
        String site = view.ledger().site();
        if (isPrimaryHere(link)) {
            // Without a lease, this site cannot rule out that the other site has taken over.
            boolean isWritable =
                    local.link()
                            .filter(running ->
                                    running.previewFailover(link.group(), site).lostMessages() == 0)
                            .isPresent();
            return isWritable || configuration().witness().isEmpty()
                    ? Optional.empty()
                    : Optional.of(
                            Text.of(
                                    "UNPAIR_NOT_WRITABLE",
                                    "Group {0} does not accept writes here, so the other site may"
                                        + " have taken over. If that site is lost, run 'waystation"
                                        + " dr failover --to {1}' first",
                                    link.group(),
                                    site));
        }
        return force
                ? Optional.empty()
                : Optional.of(
                        Text.of(
                                "UNPAIR_PRIMARY_UNREACHABLE",
                                "The primary of group {0} is the unreachable site {1}. If it is"
                                        + " lost, run 'waystation dr failover --to {2}' first;"
                                        + " otherwise add --force to leave the copy here read-only",
                                link.group(),
                                view.ledger().otherSite(),
                                site));
    }

    SitePlan planContinueAlone() {
        String other = view.ledger().otherSite();
        String site = view.ledger().site();
        List<Step> steps =
                new ArrayList<>(
                        List.of(Kind.DECLARE_LOST.with(other), Kind.MANUAL_FAILOVER.with()));
        List<Text> obstacles = new ArrayList<>();
        if (local.reaches(other)) {
            obstacles.add(
                    Text.of(
                            "OTHER_SITE_RESPONDS",
                            "Site {0} responds. To remove the witness, run 'waystation dr set"
                                    + " witness='",
                            other));
        } else if (local.reaches(SiteConfiguration.WITNESS_SITE)
                || (configuration().witness().isEmpty() && !view.ledger().change().forced())) {
            obstacles.add(
                    Text.of(
                            "WITNESS_RESPONDS",
                            "The witness responds, or there is none. Run 'waystation dr failover"
                                    + " --to {0}' instead",
                            site));
        }
        waivers().keySet().forEach(key -> steps.add(Kind.SET.with(key, "refuse", "continue")));
        for (DisasterRecovery.LinkState link : local.links()) {
            steps.add(
                    isPrimaryHere(link)
                            ? Kind.KEEP_SERVING.with(link.group(), site)
                            : Kind.FAIL_OVER.with(
                                    link.group(),
                                    local.link()
                                            .orElseThrow()
                                            .previewFailover(link.group(), site)
                                            .detail()));
        }
        steps.add(Kind.ON_RETURN.with(other));
        return new SitePlan(steps, obstacles);
    }

    /** Returns the settings that let synchronous groups accept writes without their mirror. */
    Map<String, String> waivers() {
        return local.links().stream()
                .map(DisasterRecovery.LinkState::group)
                .filter(group ->
                        configuration().mode(group) == SiteConfiguration.Mode.SYNC
                                && configuration().mirrorLoss(group)
                                        == SiteConfiguration.MirrorLoss.REFUSE)
                .collect(
                        Collectors.toMap(
                                group -> SiteConfiguration.MIRROR_LOSS + "." + group,
                                _ -> "continue",
                                (first, _) -> first,
                                TreeMap::new));
    }

    /** Returns the site's state without the witness, and with the given {@link #waivers}. */
    static SiteLedger dropWitness(SiteLedger site, Map<String, String> waivers) {
        // The groups and the primary are included, because this may replace a half-done change.
        Map<String, String> values =
                new TreeMap<>(
                        Map.of(
                                SiteConfiguration.WITNESS, "",
                                SiteConfiguration.GROUPS,
                                        site.configuration().text(SiteConfiguration.GROUPS),
                                SiteConfiguration.PRIMARY, site.configuration().primary()));
        // Unpairing resets the modes, so they are included if this replaces it, also repeatedly.
        if (site.change().kind() == SiteChange.Kind.UNPAIR
                || site.change().values().containsKey(SiteConfiguration.MODE)) {
            for (String key : List.of(SiteConfiguration.MODE, SiteConfiguration.GROUP_MODES)) {
                values.put(key, site.configuration().text(key));
            }
        }
        return site.adopt(site.change().force(site.site(), SiteChange.Kind.SETTINGS, values))
                .stamp(waivers, System.currentTimeMillis());
    }

    private boolean isPrimaryHere(DisasterRecovery.LinkState link) {
        return link.primary().equals(view.ledger().site());
    }

    private SiteConfiguration configuration() {
        return view.ledger().configuration();
    }
}
