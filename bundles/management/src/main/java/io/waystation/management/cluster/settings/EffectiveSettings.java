package io.waystation.management.cluster.settings;

import io.waystation.internal.settings.Owner;
import io.waystation.internal.settings.catalog.SettingsCatalog;
import io.waystation.internal.settings.data.DataSetting;
import io.waystation.internal.site.SiteConfiguration;
import io.waystation.internal.site.SiteConfigurations;
import io.waystation.internal.tls.NodeTls;
import io.waystation.management.Dynamic;
import io.waystation.management.Endpoint;
import io.waystation.management.ManagementException;
import io.waystation.management.cluster.rules.DataKeys;
import io.waystation.management.cluster.rules.NodeRules;
import io.waystation.management.core.auth.SessionContext;
import io.waystation.management.monitoring.alert.ClusterSettings;
import io.waystation.spi.text.Text;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/**
 * Lists the settings of every scope, with the value in force and its origin, on behalf of one
 * operator. Thread-safe.
 */
public record EffectiveSettings(
        NodeSettings nodes,
        GroupSettings groups,
        ClusterSettings console,
        SessionContext context,
        SiteConfigurations sites,
        NodeTls tls,
        Dynamic<NodeRules> nodeRules) {
    private static final String DEFAULT = "default";

    /**
     * One value of a setting.
     *
     * @param scope the lower-case name of its {@link Owner}
     * @param appliesTo the groups or nodes that have this value; empty for the whole site
     * @param readable the value with its unit
     * @param origin who or what chose it, in English
     */
    public record Row(
            String scope,
            String key,
            List<String> appliesTo,
            String value,
            String readable,
            String origin) {
        /**
         * Returns the origin with a code, unless it is a user's name. Logs store only its label.
         */
        public Text originText() {
            return Origins.describe(origin);
        }

        public boolean usesDefault() {
            return origin.equals(DEFAULT);
        }
    }

    /**
     * The settings, ordered by scope and key.
     *
     * @param unknown what could not be read, one sentence each
     */
    public record Report(List<Row> settings, List<Text> unknown) {}

    private record Choice(Owner owner, String key, String value, String origin) {}

    @Endpoint(
            route = "GET /configuration/effective",
            action = "SEE_NODE_SETTINGS",
            summary = "Returns the settings of every scope, with the value in force and its origin")
    public Report read() {
        NodeSettingsReport ofNodes = nodes.read(List.of());
        Table table = new Table();

        ofNodes.nodes().stream()
                .filter(node -> !node.problem().isEmpty())
                .forEach(node -> table.unknown.add(Text.concat(node.node(), ": ", node.problem())));
        ofNodes.settings().forEach(table::addNodeSetting);
        nodeRules
                .find()
                .ifPresent(rules -> {
                    rules.groups().forEach(table::addData);
                    if (rules.hasGroupOptions()) {
                        addOptions(table);
                    }
                });
        SiteConfiguration site = sites.current();
        SiteConfiguration.KEYS.forEach(key ->
                table.add(
                        key,
                        site.text(key),
                        site.settings().containsKey(key) ? "site configuration" : DEFAULT,
                        ""));
        String mode = tls.admin().status().mode();
        table.add("tls.mode", mode, mode.equals("disabled") ? DEFAULT : "TLS page", "");
        if (context.may(ClusterSettings.SEE_SETTINGS)) {
            console.read()
                    .forEach((setting, value) ->
                            table.add(
                                    new Choice(
                                            Owner.INSTALLATION,
                                            setting.name(),
                                            value,
                                            value.equals(setting.declaration().defaultText())
                                                    ? DEFAULT
                                                    : "Settings page"),
                                    ""));
        }
        return table.report();
    }

    private void addOptions(Table table) {
        try {
            groups.read().forEach(table::addOption);
        } catch (ManagementException noLeader) {
            table.unknown.add(
                    Text.of("GROUP_OPTIONS_UNKNOWN", "Group options: {0}", noLeader.text()));
        }
    }

    /** Collects the groups and nodes that share a value. */
    private static final class Table {
        final List<Text> unknown = new ArrayList<>();
        private final Map<Choice, Set<String>> targets = new LinkedHashMap<>();

        void addData(String group, Map<String, DataSetting> values) {
            values.forEach((key, setting) -> {
                if (DataKeys.contains(key)) {
                    DataSetting deciding =
                            GroupDefaults.optionOf(key)
                                    .map(values::get)
                                    .filter(option -> !option.value().isEmpty())
                                    .map(option ->
                                            new DataSetting(
                                                    option.value(),
                                                    option.version(),
                                                    "group option, " + option.origin(),
                                                    option.requested()))
                                    .orElse(setting);
                    add(key, deciding.value(), deciding.origin(), group);
                }
            });
        }

        void addOption(SettingState option) {
            String key = option.declaration().key();
            if (GroupSettings.isShared(key)) {
                addShared(option);
            } else if (SettingsCatalog.ownerOf(key) != Owner.DATA) {
                option.values().stream()
                        .filter(value -> !value.effective().isEmpty())
                        .forEach(value ->
                                add(
                                        key,
                                        value.effective(),
                                        value.saved().isEmpty()
                                                ? inherited(option)
                                                : "group option",
                                        value.group()));
            }
        }

        private void addShared(SettingState option) {
            for (SettingState.Value value : option.values()) {
                if (!value.effective().isEmpty()) {
                    String origin = value.saved().isEmpty() ? DEFAULT : "cluster configuration";
                    add(
                            new Choice(
                                    Owner.SITE,
                                    option.declaration().key(),
                                    value.effective(),
                                    origin),
                            value.node());
                }
            }
        }

        private static String inherited(SettingState option) {
            return option.declaration().defaultValue().isEmpty() ? "node setting" : DEFAULT;
        }

        void addNodeSetting(SettingState setting) {
            Declaration declared = setting.declaration();
            Owner owner =
                    SettingsCatalog.find(declared.key()).isPresent()
                            ? SettingsCatalog.ownerOf(declared.key())
                            : Owner.NODE;
            if (owner == Owner.DATA || !declared.managedBy().isInFile()) {
                return;
            }
            for (SettingState.Value value : setting.values()) {
                String origin =
                        switch (value.state()) {
                            case COMMAND_LINE -> "command line";
                            default ->
                                    value.effective().equals(declared.defaultValue())
                                            ? DEFAULT
                                            : "settings file";
                        };
                if (value.state() != SettingState.State.UNKNOWN) {
                    add(new Choice(owner, declared.key(), value.effective(), origin), value.node());
                }
            }
        }

        void add(String key, String value, String origin, String target) {
            add(new Choice(SettingsCatalog.ownerOf(key), key, value, origin), target);
        }

        void add(Choice choice, String target) {
            Set<String> sharing = targets.computeIfAbsent(choice, _ -> new TreeSet<>());
            if (!target.isEmpty()) {
                sharing.add(target);
            }
        }

        Report report() {
            return new Report(
                    targets.entrySet().stream()
                            .sorted(
                                    Map.Entry.comparingByKey(
                                            Comparator.comparing(Choice::owner)
                                                    .thenComparing(Choice::key)))
                            .map(each -> row(each.getKey(), each.getValue()))
                            .toList(),
                    unknown);
        }

        private static Row row(Choice choice, Set<String> appliesTo) {
            String readable =
                    SettingsCatalog.find(choice.key)
                            .map(setting -> setting.readable(choice.value))
                            .orElse(choice.value);
            return new Row(
                    choice.owner.name().toLowerCase(Locale.ROOT),
                    choice.key,
                    List.copyOf(appliesTo),
                    choice.value,
                    readable,
                    choice.origin);
        }
    }
}
