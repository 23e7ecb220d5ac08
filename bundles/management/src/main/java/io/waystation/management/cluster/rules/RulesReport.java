package io.waystation.management.cluster.rules;

import io.waystation.internal.settings.data.DataSetting;
import io.waystation.internal.settings.data.DataSettings;
import io.waystation.internal.settings.data.UnsetLimits;
import io.waystation.internal.site.SiteConfiguration;
import io.waystation.spi.GroupName;

import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BinaryOperator;
import java.util.stream.Stream;

/**
 * What one node tells the others about its data settings. Defaults are omitted. Immutable.
 *
 * @param pairing the {@link SiteRules#pairing} that the node knew
 * @param file the values with which the node started
 * @param changes its changes that are not yet in the logs of all its groups
 * @param groups the values in force on each of its replicas, by group; see {@link UnsetLimits}
 * @param stored the groups whose values come from their log
 * @param closed the groups whose replica is closed, so that its values are unknown
 */
public record RulesReport(
        String node,
        String pairing,
        Map<String, String> file,
        Map<String, DataSetting> changes,
        Map<String, Map<String, DataSetting>> groups,
        Set<String> stored,
        Set<String> closed) {

    /** Drops the values that this release does not know. */
    public RulesReport {
        file = new TreeMap<>(file);
        file.entrySet().removeIf(each -> !DataKeys.isValid(each.getKey(), each.getValue()));
        changes = new TreeMap<>(changes);
        changes.entrySet()
                .removeIf(each -> !DataKeys.isValid(each.getKey(), each.getValue().value()));
    }

    static RulesReport of(
            FileChanges.Start start,
            String pairing,
            Map<String, DataSetting> changes,
            Map<GroupName, DataSettings.ReplicaSettings> replicas) {
        Map<String, Map<String, DataSetting>> groups = new TreeMap<>();
        Set<String> stored = new TreeSet<>();
        Set<String> closed = new TreeSet<>();
        replicas.forEach((group, replica) -> {
            Map<String, DataSetting> values = new TreeMap<>(replica.inForce());
            values.entrySet()
                    .removeIf(each -> each.getValue().equals(DataKeys.unset(each.getKey())));
            values.replaceAll(UnsetLimits::toRecorded);
            groups.put(group.value(), values);
            if (replica.inForce().isEmpty()) {
                closed.add(group.value());
            } else if (!replica.stored().isEmpty()) {
                stored.add(group.value());
            }
        });
        return new RulesReport(
                start.node(), pairing, start.values(), changes, groups, stored, closed);
    }

    /** Adds all values of the open replicas, by group, unless another replica has later ones. */
    void addGroupsTo(Map<String, Map<String, DataSetting>> all) {
        groups.forEach((group, values) -> {
            if (!closed.contains(group)) {
                Map<String, DataSetting> latest = all.computeIfAbsent(group, _ -> new TreeMap<>());
                Stream.concat(DataKeys.DEFAULTS.keySet().stream(), values.keySet().stream())
                        .forEach(key ->
                                latest.merge(
                                        key,
                                        DataKeys.reported(values, key),
                                        BinaryOperator.maxBy(DataKeys.precedence(key))));
            }
        });
    }

    DataSetting fileValue(String key) {
        String value = file.get(key);
        return value == null
                ? DataKeys.unset(key)
                : new DataSetting(value, 0, "settings file of " + node, false);
    }

    /** Returns the report for the other site, whose operators have not requested these changes. */
    RulesReport forOtherSite(SiteConfiguration site) {
        Map<String, DataSetting> proposed = new TreeMap<>(changes);
        proposed.replaceAll((_, change) ->
                new DataSetting(
                        change.value(),
                        change.version(),
                        change.origin() + ", site " + site.site(),
                        false));
        Map<String, Map<String, DataSetting>> linked = new TreeMap<>();
        groups.keySet().stream()
                .filter(group -> site.links(new GroupName(group)))
                .forEach(group -> linked.put(group, Map.of()));
        return new RulesReport(
                node + ", site " + site.site(),
                pairing,
                file,
                proposed,
                linked,
                Set.of(),
                Set.of());
    }
}
