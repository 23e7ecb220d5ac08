package io.waystation.management.recovery.site;

import io.waystation.internal.settings.Owner;
import io.waystation.internal.settings.catalog.SettingsCatalog;
import io.waystation.internal.site.SiteConfiguration;
import io.waystation.internal.site.SiteKeys;
import io.waystation.spi.GroupName;
import io.waystation.spi.text.Text;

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
                .filter(group ->
                        configuration.links(new GroupName(group))
                                && !without.groups().contains(group))
                .toList();
    }

    /** Explains why a site lacks a group that the other site has. */
    static Text explain(String group, SiteReport without, SiteReport with) {
        if (without.deletedGroups().contains(group)) {
            return Text.of(
                    "SITE_GROUP_DELETED",
                    "Group {0} was deleted at site {1}, and site {2} keeps its copy. Delete it"
                            + " there too, or create it again at site {3}",
                    group,
                    without.site(),
                    with.site(),
                    without.site());
        }
        if (without.standalone()) {
            return Text.of(
                    "SITE_STANDALONE",
                    "Site {0} is a standalone node and cannot create group {1}. Make it a cluster"
                        + " with 'waystation setup', or exclude the group with 'waystation dr set"
                        + " groups=...'",
                    without.site(),
                    group);
        }

        // An earlier release reports only the wording.
        String start = notCreated(without.site(), group, Text.EMPTY).toString();
        return without.problems().stream()
                .filter(problem -> problem.toString().startsWith(start))
                .findFirst()
                .orElse(Text.EMPTY);
    }

    List<Text> list() {
        List<Text> gaps = new ArrayList<>(view.own().problems());
        Optional<Text> waitingFor = new SiteExchange(local).waitingFor(view);
        waitingFor.ifPresent(who ->
                gaps.add(
                        Text.of(
                                "SITE_GAP_CHANGE",
                                "A change of the sites is waiting for {0}. See 'waystation dr"
                                        + " settings'",
                                who)));
        if (view.isRefused()) {
            gaps.add(view.failure());
        }
        addNodes(gaps, view.own());
        view.other()
                .ifPresent(other -> {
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

    private void addNodes(List<Text> gaps, SiteReport site) {
        Set<String> ids = new TreeSet<>(site.nodes().keySet());
        ids.addAll(site.lagging());
        List<String> listed =
                view.ledger().configuration().sites().getOrDefault(site.site(), List.of());
        if (ids.size() != listed.size()) {
            gaps.add(
                    Text.of(
                            "SITE_GAP_NODES",
                            "Site {0} has the nodes {1}, but the link lists {2}. It follows once"
                                    + " all nodes of both sites respond; otherwise correct it with"
                                    + " 'waystation dr set nodes=...'",
                            site.site(),
                            ids,
                            listed));
        }
    }

    private void addGroups(List<Text> gaps, SiteReport without, SiteReport with) {
        for (String group : lacking(view.ledger().configuration(), without, with)) {
            Text reason = explain(group, without, with);
            gaps.add(
                    reason.isEmpty()
                            ? Text.of(
                                    "SITE_GAP_GROUP",
                                    "Site {0} is about to create group {1}",
                                    without.site(),
                                    group)
                            : reason);
        }
    }

    private void addSettings(List<Text> gaps, SiteReport other) {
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
                        Text.of(
                                "SITE_GAP_SETTING",
                                "{0} is '{1}' at site {2}, but '{3}' at site {4}. Set it with"
                                        + " 'waystation dr set'",
                                key,
                                own.text(key),
                                own.site(),
                                theirs.text(key),
                                other.site()));
            }
        }
    }

    static Text notCreated(String site, String group, Text cause) {
        return Text.of(
                "SITE_GROUP_NOT_CREATED",
                "Site {0} cannot create group {1}: {2}",
                site,
                group,
                cause);
    }
}
