package io.waystation.management.cluster.settings;

import io.waystation.controller.GroupRecord;
import io.waystation.internal.settings.catalog.SettingsCatalog;
import io.waystation.management.cluster.rules.DataKeys;
import io.waystation.management.cluster.settings.SettingState.State;
import io.waystation.management.cluster.settings.SettingState.Value;
import io.waystation.management.cluster.settings.SettingsAgent.Snapshot;
import io.waystation.spi.settings.PluginSettings;
import io.waystation.spi.settings.Scope;
import io.waystation.spi.settings.Setting;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Stream;

/** Joins the declarations of the node settings with the values that the nodes report. */
record SettingsTable(
        List<Snapshot> nodes, Collection<GroupRecord> groups, Function<String, ManagedBy> policy) {

    /** Accepted only so that old scripts keep working. */
    private static final String UNUSED = "controller.port";

    NodeSettingsReport report() {
        List<Declaration> declared = new ArrayList<>();
        for (SettingsCatalog.Section section : SettingsCatalog.SECTIONS) {
            for (Setting setting : section.of(Scope.NODE)) {
                String key = setting.key();
                if (!ManagedBy.belongsToSite(key) && !key.equals(UNUSED)) {
                    declared.add(Declaration.of(setting, section.title(), policy.apply(key)));
                }
            }
        }
        nodes.stream()
                .flatMap(node -> Stream.of(node.effective(), node.saved()))
                .flatMap(values -> values.keySet().stream())
                .filter(key -> PluginSettings.ownerOf(key).isPresent())
                .distinct()
                .sorted()
                .map(Declaration::ofPlugin)
                .forEach(declared::add);
        return new NodeSettingsReport(
                nodes.stream().map(Snapshot::status).toList(),
                declared.stream().map(this::state).toList());
    }

    private SettingState state(Declaration declaration) {
        String key = declaration.key();
        return new SettingState(
                declaration,
                nodes.stream().map(node -> value(node, key)).toList(),
                groups.stream()
                        .filter(group -> SettingEffects.overrides(group, key))
                        .map(group -> group.group().value())
                        .sorted()
                        .toList());
    }

    private static Value value(Snapshot node, String key) {
        State state = State.IN_EFFECT;
        if (!node.status().problem().isEmpty()) {
            state = State.UNKNOWN;
        } else if (node.overridden().contains(key)) {
            state = State.COMMAND_LINE;
        } else if (node.status().pending().contains(key)) {
            state = State.PENDING;
        } else if (DataKeys.contains(key)
                && !Objects.equals(node.effective().get(key), node.saved().get(key))) {
            state = State.SUPERSEDED;
        }
        return new Value(
                "",
                node.status().node(),
                node.effective().getOrDefault(key, ""),
                node.saved().getOrDefault(key, ""),
                state);
    }
}
