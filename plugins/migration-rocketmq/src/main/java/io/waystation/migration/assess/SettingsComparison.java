package io.waystation.migration.assess;

import io.waystation.importer.EquivalentSettings;
import io.waystation.internal.settings.data.DefaultAge;
import io.waystation.management.ManagementException.Reason;
import io.waystation.management.cluster.settings.EffectiveSettings;
import io.waystation.management.cluster.settings.NodeSettings;
import io.waystation.migration.assess.Assessment.SettingDifference;
import io.waystation.migration.remote.Brokers;
import io.waystation.migration.remote.Findings;
import io.waystation.spi.settings.Setting;
import io.waystation.spi.text.Text;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Compares the settings that change what applications observe, such as the delay levels, and adopts
 * RocketMQ's values. It acts on behalf of one operator. Blocks. Thread-safe.
 */
public record SettingsComparison(EffectiveSettings effective, NodeSettings nodes) {
    private static final String UNKNOWN = "?";

    /** Returns the settings that are not known to have the same value on all brokers. */
    public List<SettingDifference> compare(Brokers source) {
        List<EffectiveSettings.Row> rows = effective.read().settings();
        List<SettingDifference> differences = new ArrayList<>();
        for (Map.Entry<String, Setting> each : EquivalentSettings.all().entrySet()) {
            Setting setting = each.getValue();
            Set<String> there =
                    source.masters().keySet().stream()
                            .map(broker ->
                                    source.settings(broker).getOrDefault(each.getKey(), UNKNOWN))
                            .map(setting::normalize)
                            .collect(Collectors.toCollection(TreeSet::new));
            Set<String> here =
                    rows.stream()
                            .filter(row -> row.key().equals(setting.key()))
                            .map(row -> setting.normalize(row.value()))
                            .collect(Collectors.toCollection(TreeSet::new));
            if (there.size() > 1 || !there.equals(here)) {
                differences.add(
                        new SettingDifference(
                                setting.key(),
                                each.getKey(),
                                String.join(" / ", there),
                                here.isEmpty() ? UNKNOWN : String.join(" / ", here),
                                there.size() == 1
                                        && there.stream().allMatch(setting::isNormalized)));
            }
        }
        return differences;
    }

    /** Describes each difference, and how to adopt those that the operator has not chosen. */
    static void describe(
            List<SettingDifference> differences, List<String> chosen, Findings findings) {
        differences.forEach(each -> findings.note(describe(each)));
        List<String> offered =
                differences.stream()
                        .filter(each -> each.adoptable() && !chosen.contains(each.key()))
                        .filter(each -> !isUnsetLimit(each))
                        .map(SettingDifference::key)
                        .toList();
        if (!offered.isEmpty()) {
            findings.note(
                    Text.of(
                            "MIGRATION_SETTINGS_OFFER",
                            "To adopt RocketMQ's values, select them in the console's assessment,"
                                    + " or start with --adopt {0}",
                            String.join(",", offered)));
        }
    }

    private static Text describe(SettingDifference difference) {
        if (isUnsetLimit(difference) && !difference.key().equals(DefaultAge.KEY)) {
            return Text.of(
                    "MIGRATION_NO_CHECK_LIMIT",
                    "RocketMQ has {0}={1}, and then gives a transaction up. After a switch, the"
                            + " checks continue. Adopt {2} only if they must end",
                    difference.sourceKey(),
                    difference.sourceValue(),
                    difference.key());
        }
        return isUnsetLimit(difference)
                ? Text.of(
                        "MIGRATION_DEFAULT_AGE",
                        "RocketMQ has {0}={1}, and deletes older messages even if they are unread."
                            + " After a switch, unread messages stay, and consumed ones are deleted"
                            + " after {2} hours. Adopt {3} only if unread messages may be deleted"
                            + " too",
                        difference.sourceKey(),
                        difference.sourceValue(),
                        DefaultAge.HOURS,
                        difference.key())
                : Text.of(
                        "MIGRATION_SETTING_DIFFERS",
                        "RocketMQ has {0}={1}, but after a switch {2}={3} applies",
                        difference.sourceKey(),
                        difference.sourceValue(),
                        difference.key(),
                        difference.value());
    }

    /** Returns whether adopting RocketMQ's value would end a default that keeps messages. */
    public static boolean isUnsetLimit(SettingDifference difference) {
        return difference.value().isEmpty();
    }

    /**
     * Returns the changes that adopt the chosen settings, after the nodes have checked them. One
     * that already agrees needs none. Throws INVALID if one cannot be adopted.
     */
    Map<String, String> plan(List<SettingDifference> differences, List<String> chosen) {
        List<String> keys = EquivalentSettings.all().values().stream().map(Setting::key).toList();
        if (!keys.containsAll(chosen)) {
            throw Reason.INVALID
                    .because(
                            "MIGRATION_SETTING_UNKNOWN",
                            "Only these settings can be adopted: {0}",
                            String.join(", ", keys))
                    .at("adopt");
        }
        Map<String, String> changes = new TreeMap<>();
        for (SettingDifference each : differences) {
            if (!chosen.contains(each.key())) {
                continue;
            }
            if (!each.adoptable()) {
                throw Reason.INVALID
                        .because(
                                "MIGRATION_SETTING_UNFIT",
                                "{0} cannot be set to {1}: RocketMQ's brokers disagree, or the"
                                        + " value is not valid here. Choose one with 'waystation"
                                        + " settings set'",
                                each.key(),
                                each.sourceValue())
                        .at("adopt");
            }
            changes.put(each.key(), each.sourceValue());
        }
        if (!changes.isEmpty()) {
            var _ = nodes.preview(List.of(), changes);
        }
        return changes;
    }

    /** Saves a plan on all nodes. */
    void adopt(Map<String, String> changes, Findings findings) {
        if (changes.isEmpty()) {
            return;
        }
        nodes.save(List.of(), changes, false).effects().forEach(findings::note);
        findings.note(
                Text.of(
                        "MIGRATION_SETTINGS_ADOPTED",
                        "RocketMQ's values of {0} are saved. Apply them before the first switch,"
                            + " with 'waystation settings apply' or on the console's page of node"
                            + " settings",
                        String.join(", ", changes.keySet())));
    }
}
