package io.waystation.management.cluster.settings;

import io.waystation.controller.Configuration;
import io.waystation.controller.options.ConfigurationCatalogue;
import io.waystation.internal.settings.catalog.SettingsCatalog;
import io.waystation.management.Endpoint;
import io.waystation.management.cluster.config.ClusterConfiguration;
import io.waystation.management.cluster.config.ConfigurationState;
import io.waystation.management.cluster.settings.SettingState.State;
import io.waystation.management.cluster.settings.SettingState.Value;
import io.waystation.spi.GroupName;
import io.waystation.spi.replication.GroupOptions;
import io.waystation.spi.settings.Scope;
import io.waystation.spi.settings.Setting;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Presents the group options of the configuration document in the same form as node settings. The
 * document's own actions change them. Thread-safe.
 */
public record GroupSettings(ClusterConfiguration configuration) {
    private static final String PREFIX = "group.";

    /**
     * Returns each option with its value on every replica. The members are not an option here. The
     * last is the failure detection time, which all groups share and each node reports.
     */
    @Endpoint(
            route = "GET /configuration/groups",
            action = "SEE_CONFIGURATION",
            summary = "Returns each group option with its default, unit and value on each replica")
    public List<SettingState> read() {
        Map<String, ConfigurationState.Entry> entries =
                configuration.state().entries().stream()
                        .collect(Collectors.toMap(ConfigurationState.Entry::key, entry -> entry));
        List<String> groups =
                entries.keySet().stream()
                        .filter(key -> key.startsWith(PREFIX))
                        .map(GroupSettings::groupOf)
                        .distinct()
                        .sorted()
                        .toList();
        List<SettingState> states = new ArrayList<>();
        for (SettingsCatalog.Section section : SettingsCatalog.SECTIONS) {
            for (Setting option : section.of(Scope.GROUP)) {
                states.add(
                        new SettingState(
                                Declaration.of(option, section.title(), ManagedBy.FORM),
                                groups.stream()
                                        .flatMap(group -> values(entries, group, option).stream())
                                        .toList(),
                                List.of()));
            }
        }
        states.add(
                failureDetection(
                        Objects.requireNonNull(entries.get(Configuration.FAILURE_DETECTION))));
        return states;
    }

    private static SettingState failureDetection(ConfigurationState.Entry entry) {
        Setting option = ConfigurationCatalogue.FAILURE_DETECTION;
        String expected = entry.desired().isEmpty() ? option.defaultText() : entry.desired();
        List<Value> values = new ArrayList<>();
        entry.actual()
                .forEach((node, reported) -> {
                    State state = reported.equals(expected) ? State.IN_EFFECT : State.PENDING;
                    values.add(
                            new Value(
                                    "",
                                    node,
                                    reported,
                                    entry.desired(),
                                    reported.isEmpty() ? State.UNKNOWN : state));
                });
        return new SettingState(
                Declaration.of(option, "Failure detection", ManagedBy.FORM), values, List.of());
    }

    /** Returns whether an option has one value for all groups. It is then its own key. */
    public static boolean isShared(String option) {
        return option.equals(Configuration.FAILURE_DETECTION);
    }

    /** Returns the changes to the document that give the groups these options. */
    public static Map<String, String> changes(List<String> groups, Map<String, String> options) {
        Map<String, String> changes = new TreeMap<>();
        groups.forEach(group -> options.forEach((key, text) -> changes.put(key(group, key), text)));
        return changes;
    }

    /** Returns the group of a key of the form {@code group.NAME.OPTION}. */
    public static String groupOf(String key) {
        return key.substring(PREFIX.length(), key.lastIndexOf('.'));
    }

    /** Returns the option of a shared key, or of one of the form {@code group.NAME.OPTION}. */
    public static String optionOf(String key) {
        return isShared(key) ? key : key.substring(key.lastIndexOf('.') + 1);
    }

    private static String key(String group, String option) {
        return isShared(option) ? option : Configuration.key(new GroupName(group), option);
    }

    private static List<Value> values(
            Map<String, ConfigurationState.Entry> entries, String group, Setting option) {
        ConfigurationState.Entry entry =
                Objects.requireNonNull(entries.get(key(group, option.key())));
        Map<String, String> strategies =
                Objects.requireNonNull(entries.get(key(group, GroupOptions.STRATEGY))).actual();
        List<Value> values = new ArrayList<>();
        new TreeMap<>(entry.actual())
                .forEach((node, reported) -> {
                    State state =
                            state(entry.desired(), reported, strategies.getOrDefault(node, ""));
                    boolean isKnown = state == State.IN_EFFECT || state == State.PENDING;
                    String effective =
                            reported.isEmpty() && isKnown ? option.defaultText() : reported;
                    values.add(new Value(group, node, effective, entry.desired(), state));
                });
        return values;
    }

    /**
     * Compares an option with a replica's report.
     *
     * @param strategy the strategy in the same report; empty if the replica does not report
     */
    private static State state(String desired, String reported, String strategy) {
        if (strategy.isEmpty()) {
            return State.UNKNOWN;
        }
        if (reported.isEmpty() && strategy.equals("raft")) {
            return State.NOT_REPORTED;
        }
        return desired.isEmpty() || desired.equals(reported) ? State.IN_EFFECT : State.PENDING;
    }
}
