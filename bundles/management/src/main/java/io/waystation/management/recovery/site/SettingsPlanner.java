package io.waystation.management.recovery.site;

import io.waystation.internal.site.SiteConfiguration;
import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;
import io.waystation.management.recovery.site.SitePlan.Kind;
import io.waystation.management.recovery.site.SitePlan.Step;
import io.waystation.spi.GroupName;
import io.waystation.spi.cluster.FeatureLevel;
import io.waystation.spi.text.Text;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** Checks and plans one change of the sites' settings. Not thread-safe. */
final class SettingsPlanner {
    /** The settings that decide who may write, so that the sites must change them in steps. */
    private static final List<String> STEPPED_KEYS =
            List.of(SiteConfiguration.WITNESS, SiteConfiguration.GROUPS, SiteConfiguration.PRIMARY);

    /** Maps each list of overrides to the setting that it overrides. */
    private static final Map<String, String> OVERRIDES =
            Map.of(
                    SiteConfiguration.GROUP_MODES,
                    SiteConfiguration.MODE,
                    SiteConfiguration.GROUP_MIRROR_LOSS,
                    SiteConfiguration.MIRROR_LOSS);

    private final LocalSite local;
    private final SiteExchange.View view;
    private final SiteConfiguration before;
    private final SiteConfiguration after;
    private final Map<String, String> immediate = new TreeMap<>();
    private final Map<String, String> stepped = new TreeMap<>();
    private final List<Step> steps = new ArrayList<>();
    private final List<Text> obstacles = new ArrayList<>();
    private SiteChange.Kind kind = SiteChange.Kind.SETTINGS;

    /**
     * Plans the change.
     *
     * @param group the group whose mode or mirrorLoss is set; empty for the sites' defaults
     * @throws ManagementException INVALID for an unknown key or an invalid value
     */
    SettingsPlanner(
            LocalSite local, SiteExchange.View view, Map<String, String> input, String group) {
        this.local = local;
        this.view = view;
        before = view.ledger().configuration();
        Map<String, String> values = normalize(input, group);
        if (proposesSync(values)) {
            values.put(SiteConfiguration.MODE, "sync");
        }
        after = LocalSite.translate(() -> before.with(values).validated());
        planImmediate(values.keySet());
        planStepped(values.keySet());
        planFailover(values.keySet());
        if (!before.text(SiteConfiguration.NODES).equals(after.text(SiteConfiguration.NODES))) {
            planNode();
        }
        if (!stepped.isEmpty()) {
            view.obstacle().ifPresent(obstacles::add);
        } else if (view.isRefused()) {
            obstacles.add(view.failure());
        } else if (view.other().isEmpty() && before.isPaired()) {
            steps.add(Kind.DEFERRED.with(view.ledger().otherSite()));
        }
    }

    SitePlan plan() {
        return new SitePlan(steps, obstacles);
    }

    /** Returns the values that each site applies as soon as it learns of them. */
    Map<String, String> immediate() {
        return immediate;
    }

    /** Returns the part of the change that the sites apply in steps. */
    Optional<SiteChange> change() {
        return stepped.isEmpty()
                ? Optional.empty()
                : Optional.of(view.ledger().change().propose(before.site(), kind, stepped));
    }

    private static Map<String, String> normalize(Map<String, String> input, String group) {
        require(
                !input.isEmpty(),
                Text.of("SITE_SETTINGS_EMPTY", "Name at least one setting, such as mode=sync"));
        Map<String, String> values = new TreeMap<>();
        input.forEach((name, text) -> {
            String key = name.startsWith("dr.") ? name : "dr." + name;
            require(
                    !key.equals(SiteConfiguration.SITE),
                    Text.of(
                            "SITE_RENAME",
                            "A site's name cannot change, because the groups' logs refer to"
                                    + " it"));
            require(
                    group.isEmpty() || OVERRIDES.containsValue(key),
                    Text.of(
                            "SITE_SETTING_SCOPE",
                            "{0} applies to all groups. Only mode and mirrorLoss can be set"
                                    + " for one group",
                            key));
            boolean hasAddresses =
                    key.equals(SiteConfiguration.WITNESS) || key.equals(SiteConfiguration.NODES);
            require(
                    values.put(
                                    group.isEmpty() ? key : key + "." + group,
                                    hasAddresses ? Addresses.withPorts(text) : text)
                            == null,
                    Text.of("SITE_SETTING_REPEATED", "{0} is given twice", key));
        });
        return values;
    }

    /** Returns whether a first witness is added, and no operator has chosen the link's mode. */
    private boolean proposesSync(Map<String, String> values) {
        SiteConfiguration next = LocalSite.translate(() -> before.with(values));
        return before.witness().isEmpty()
                && next.witness().isPresent()
                && next.text(SiteConfiguration.FAILOVER_LOSS).isEmpty()
                && !values.containsKey(SiteConfiguration.MODE)
                && !view.ledger().stamps().containsKey(SiteConfiguration.MODE);
    }

    private void planFailover(Set<String> named) {
        if (named.contains(SiteConfiguration.FAILOVER_LOSS)) {
            require(
                    local.shared().features().isEnabled(FeatureLevel.V7),
                    Text.of(
                            "FAILOVER_LOSS_NEEDS_UPGRADE",
                            "dr.failoverLoss can be set once the upgrade is finalized. Run"
                                    + " 'waystation cluster finalize-upgrade', which asks for it"));
            view.outdatedRelease().ifPresent(obstacles::add);
        }
        for (String name : view.own().groups()) {
            GroupName group = new GroupName(name);
            if (isManualDespiteWitness(after, group) && !isManualDespiteWitness(before, group)) {
                steps.add(Kind.ASYNCHRONOUS_MANUAL.with(name));
            }
        }
    }

    private boolean isManualDespiteWitness(SiteConfiguration site, GroupName group) {
        return site.witness().isPresent()
                && site.links(group)
                && site.mode(group) == SiteConfiguration.Mode.ASYNC
                && !local.acceptsFailoverLoss(site);
    }

    private void planImmediate(Set<String> named) {
        Map<String, String> old = flatten(before);
        Map<String, String> next = flatten(after);
        Set<String> keys = new TreeSet<>(old.keySet());
        keys.addAll(next.keySet());
        for (String key : keys) {
            String from = old.getOrDefault(key, "");
            String to = next.getOrDefault(key, "");
            if (!from.equals(to)) {
                steps.add(Kind.SET.with(key, shown(from), shown(to)));
            }
            // An unchanged value is sent too, because the other site may have a different one.
            if (!from.equals(to) || named.contains(key)) {
                immediate.put(key, to);
            }
            if (!from.equals(to) && !to.isEmpty() && !SiteConfiguration.KEYS.contains(key)) {
                requireGroup(key.substring(key.indexOf('.', "dr.".length()) + 1));
            }
        }
        for (String name : view.own().groups()) {
            GroupName group = new GroupName(name);
            if (after.links(group) && before.mode(group) != after.mode(group)) {
                steps.add(
                        (after.mode(group) == SiteConfiguration.Mode.SYNC
                                        ? Kind.SYNCHRONOUS
                                        : Kind.ASYNCHRONOUS)
                                .with(name));
            }
        }
    }

    /** Returns the settings that need no steps, with one key for each group's override. */
    private static Map<String, String> flatten(SiteConfiguration configuration) {
        Map<String, String> values = new TreeMap<>();
        for (String key : SiteConfiguration.KEYS) {
            if (OVERRIDES.containsKey(key)) {
                for (String entry : Addresses.split(configuration.text(key))) {
                    String[] parts = entry.split("@", 2);
                    values.put(OVERRIDES.get(key) + "." + parts[0], parts[1]);
                }
            } else if (!STEPPED_KEYS.contains(key)
                    && !key.equals(SiteConfiguration.SITE)
                    && !key.equals(SiteConfiguration.NODES)) {
                values.put(key, configuration.text(key));
            }
        }
        return values;
    }

    private void planStepped(Set<String> named) {
        for (String key : STEPPED_KEYS) {
            String from = before.text(key);
            String to = after.text(key);
            boolean differsThere =
                    named.contains(key)
                            && view.other()
                                    .filter(other ->
                                            !other.settings().getOrDefault(key, "").equals(to))
                                    .isPresent();
            if (!from.equals(to) || differsThere) {
                stepped.put(key, to);
                steps.add(Kind.SET.with(key, shown(from), shown(to)));
            }
        }
        if (!stepped.isEmpty() && before.witness().isPresent()) {
            steps.add(Kind.SUSPEND_FAILOVER.with());
        }
        if (!before.witness().equals(after.witness())) {
            planWitness();
        }
        if (stepped.containsKey(SiteConfiguration.PRIMARY)) {
            requireAllLinked();
        }
        if (stepped.containsKey(SiteConfiguration.GROUPS)) {
            after.groups().stream()
                    .filter(group -> !before.groups().contains(group))
                    .forEach(this::requireGroup);
            view.other().ifPresent(this::planGroups);
        }
    }

    private void planWitness() {
        steps.add(
                after.witness()
                        .map(Kind.ENROL_WITNESS::with)
                        .orElseGet(Kind.MANUAL_FAILOVER::with));
        before.witness().ifPresent(address -> steps.add(Kind.RETIRE_WITNESS.with(address)));
        after.witness()
                .filter(address ->
                        after.sites().values().stream().anyMatch(nodes -> nodes.contains(address)))
                .ifPresent(address ->
                        obstacles.add(
                                Text.of(
                                                "WITNESS_IN_SITE",
                                                "{0} is a node of a site. The witness must"
                                                        + " be a standalone node in a third"
                                                        + " location",
                                                address)
                                        .at("witness")));
    }

    private void planGroups(SiteReport other) {
        SiteReport own = view.own();
        Set<String> names = new TreeSet<>(own.groups());
        names.addAll(other.groups());
        Set<String> sources = new TreeSet<>();
        for (String name : names) {
            GroupName group = new GroupName(name);
            if (after.links(group) && !before.links(group)) {
                boolean isHere = own.groups().contains(name);
                boolean isAtBoth = isHere && other.groups().contains(name);
                boolean startsHere = isAtBoth ? after.primary().equals(own.site()) : isHere;
                SiteReport from = startsHere ? own : other;
                SiteReport to = startsHere ? other : own;
                sources.add(from.site());
                steps.add(Kind.MIRROR_GROUP.with(name, from.site(), to.site()));
                steps.add((isAtBoth ? Kind.REPLACE_COPY : Kind.CREATE_GROUP).with(name, to.site()));
                if (!isAtBoth && to.standalone()) {
                    obstacles.add(SiteGaps.explain(name, to, from));
                }
            } else if (before.links(group) && !after.links(group)) {
                steps.addAll(Separation.effects(local, view.ledger(), name));
            }
        }
        if (sources.size() > 1) {
            obstacles.add(
                    Text.of(
                            "SITE_GROUPS_MIXED",
                            "The added groups start at different sites. Add those of one site"
                                    + " first"));
        } else if (!sources.isEmpty() && !sources.contains(after.primary())) {
            // A group that has never been linked is written by the site in dr.primary.
            String source = sources.iterator().next();
            stepped.put(SiteConfiguration.PRIMARY, source);
            steps.add(Kind.SET.with(SiteConfiguration.PRIMARY, before.primary(), source));
            requireAllLinked();
        }
    }

    private void planNode() {
        List<String> old = Addresses.split(before.text(SiteConfiguration.NODES));
        List<String> next = Addresses.split(after.text(SiteConfiguration.NODES));
        List<String> added = next.stream().filter(node -> !old.contains(node)).toList();
        List<String> removed = old.stream().filter(node -> !next.contains(node)).toList();
        require(
                stepped.isEmpty() && added.size() + removed.size() == 1,
                Text.of(
                        "SITE_NODES_CHANGE",
                        "dr.nodes changes by one node at a time, and not together with the witness"
                                + " or the groups. It is now {0}",
                        String.join(",", old)));
        kind = SiteChange.Kind.NODE;
        added.forEach(node -> stepped.put(SiteChange.ADD, node));
        removed.forEach(node -> stepped.put(SiteChange.REMOVE, node));
        view.ledger()
                .members()
                .forEach((member, node) -> {
                    if (removed.contains(node)) {
                        stepped.put(SiteChange.MEMBER, member);
                    }
                });
        steps.add(
                Kind.SET.with(
                        SiteConfiguration.NODES, String.join(",", old), String.join(",", next)));
    }

    private void requireAllLinked() {
        local.links().stream()
                .filter(link -> link.epoch() == 0 && after.links(link.group()))
                .forEach(link ->
                        obstacles.add(
                                Text.of(
                                        "SITE_PRIMARY_FIXED",
                                        "Group {0} is not linked yet, so dr.primary cannot"
                                                + " change. See 'waystation dr status'",
                                        link.group())));
    }

    private void requireGroup(String group) {
        require(
                view.own().groups().contains(group)
                        || view.other().filter(other -> other.groups().contains(group)).isPresent(),
                Text.of(
                        "SITE_GROUP_UNKNOWN",
                        "There is no broker group {0}; this site has {1}",
                        group,
                        view.own().groups()));
    }

    private static String shown(String value) {
        return value.isEmpty() ? "-" : value;
    }

    private static void require(boolean condition, Text message) {
        if (!condition) {
            throw new ManagementException(Reason.INVALID, message);
        }
    }
}
