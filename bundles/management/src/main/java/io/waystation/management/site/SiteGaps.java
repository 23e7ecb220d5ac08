package io.waystation.management.site;

import io.waystation.spi.GroupName;
import io.waystation.spi.settings.Owner;
import io.waystation.spi.settings.catalog.SettingsCatalog;
import io.waystation.spi.site.SiteConfiguration;
import io.waystation.spi.site.SiteKeys;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/** Lists what has not followed between the two sites, each as one line with its remedy. */
record SiteGaps(LocalSite local, SiteExchange.View view) {

    /** Returns the mirrored groups that one site has and the other lacks. */
    static List<String> lacking(
            SiteConfiguration configuration, SiteReport without, SiteReport with) {
        return with.groups().stream()
                .filter(
                        group ->
                                configuration.links(new GroupName(group))
                                        && !without.groups().contains(group))
                .toList();
    }

    /** Explains why a site lacks a group that the other site has. */
    static String explain(String group, SiteReport without, SiteReport with) {
        if (without.deletedGroups().contains(group)) {
            return "Group %s was deleted at site %s, and site %s keeps its copy. Delete it there too, or create it again at site %s"
                    .formatted(group, without.site(), with.site(), without.site());
        }
        if (without.standalone()) {
            return "Site %s is a standalone node and cannot create group %s. Make it a cluster with 'waystation setup', or exclude the group with 'waystation dr set groups=...'"
                    .formatted(without.site(), group);
        }
        return without.problems().stream()
                .filter(problem -> problem.contains(" group " + group + ":"))
                .findFirst()
                .orElse("");
    }

    List<String> list() {
        List<String> gaps = new ArrayList<>(view.own().problems());
        Optional<String> waitingFor = new SiteExchange(local).waitingFor(view);
        waitingFor.ifPresent(
                who ->
                        gaps.add(
                                "A change of the sites is waiting for "
                                        + who
                                        + ". See 'waystation dr settings'"));
        if (view.isRefused()) {
            gaps.add(view.failure());
        }
        addNodes(gaps, view.own());
        view.other()
                .ifPresent(
                        other -> {
                            gaps.addAll(other.problems());
                            addNodes(gaps, other);
                            addGroups(gaps, view.own(), other);
                            addGroups(gaps, other, view.own());
                            if (waitingFor.isEmpty() && view.ledger().change().isDone()) {
                                addSettings(gaps, other);
                            }
                        });
        return gaps.stream().distinct().toList();
    }

    private void addNodes(List<String> gaps, SiteReport site) {
        Set<String> ids = new TreeSet<>(site.nodes().keySet());
        ids.addAll(site.lagging());
        List<String> listed =
                view.ledger().configuration().sites().getOrDefault(site.site(), List.of());
        if (ids.size() != listed.size()) {
            gaps.add(
                    "Site %s has the nodes %s, but the link lists %s. It follows once all nodes of both sites respond; otherwise correct it with 'waystation dr set nodes=...'"
                            .formatted(site.site(), ids, listed));
        }
    }

    private void addGroups(List<String> gaps, SiteReport without, SiteReport with) {
        for (String group : lacking(view.ledger().configuration(), without, with)) {
            String reason = explain(group, without, with);
            gaps.add(
                    reason.isEmpty()
                            ? "Site %s is about to create group %s".formatted(without.site(), group)
                            : reason);
        }
    }

    private void addSettings(List<String> gaps, SiteReport other) {
        SiteConfiguration own = view.ledger().configuration();
        SiteConfiguration theirs =
                new SiteConfiguration(0, other.settings(), SiteKeys.NONE, "", Map.of());
        for (String key : SiteConfiguration.KEYS) {
            // Each site can have its own addresses, but both or neither must have a witness.
            boolean differs =
                    SettingsCatalog.ownerOf(key) == Owner.SITE
                            ? own.text(key).isEmpty() != theirs.text(key).isEmpty()
                            : !own.text(key).equals(theirs.text(key));
            if (differs) {
                gaps.add(
                        "%s is '%s' at site %s, but '%s' at site %s. Set it with 'waystation dr set'"
                                .formatted(
                                        key,
                                        own.text(key),
                                        own.site(),
                                        theirs.text(key),
                                        other.site()));
            }
        }
    }
}
