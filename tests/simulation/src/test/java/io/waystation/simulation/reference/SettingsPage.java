package io.waystation.simulation.reference;

import io.waystation.controller.options.ConfigurationCatalogue;
import io.waystation.internal.settings.catalog.SettingsCatalog;
import io.waystation.spi.settings.Scope;
import io.waystation.spi.settings.Setting;

import java.util.List;
import java.util.stream.Stream;

/** Generates {@code docs/reference/settings.md}. */
final class SettingsPage {

    /** The valid values of many settings, which the page states once. */
    private static final String NAME = rangeOf("node.id");

    private static final String PORT = rangeOf("nameserver.port");

    private SettingsPage() {}

    static String text() {
        Markdown page = new Markdown();
        page.block(
"""
# Settings reference

A number is in the unit that its key names (`Ms`, `hours`, `bytes`). You can also write a unit, such as `30s`, `7d` or
`10GB`; sizes are powers of 1024. See [Configuration](configuration.md) for procedures.

A *name* has %s. A *port* is %s.

## Node settings

Set these in the [console](../tasks/settings.md), with `waystation settings set` or in `etc/waystation.properties`, and restart the node.
Or pass `-D key=value` to `waystation run`. An unknown key
or an invalid value prevents the start. Keys of the form `plugin.NAME.KEY` belong to [plugins](../tasks/plugins.md).
"""
                        .formatted(NAME, PORT.replace("a port, ", "")));
        for (SettingsCatalog.Section section : SettingsCatalog.SECTIONS) {
            if (!section.of(Scope.NODE).isEmpty()) {
                page.block("### " + section.title());
                table(page, section.of(Scope.NODE));
            }
        }
        page.block(
"""
## Broker group options

In a cluster, set these with `waystation config set group.NAME.KEY=VALUE` or in the console. They apply without a restart.
""");
        table(page, ConfigurationCatalogue.GROUP_OPTIONS);
        page.block("## Cluster options\n\nThe remaining keys of the configuration document.");
        table(page, ConfigurationCatalogue.CLUSTER_OPTIONS);
        page.block(
"""
## Console settings

Set these on the console's *Settings* > *General* page or through `/api/v1/settings`. They apply to all nodes without a restart.
""");
        table(
                page,
                Stream.of(io.waystation.management.core.state.Setting.values())
                        .map(setting -> setting.declaration())
                        .toList());
        return page.toString();
    }

    private static void table(Markdown page, List<Setting> settings) {
        page.table(
                settings.stream().map(SettingsPage::row).toList(),
                "Key",
                "Default",
                "Description",
                "Valid values");
    }

    private static List<String> row(Setting setting) {
        return List.of(
                Markdown.code(setting.key()),
                Markdown.code(setting.defaultText()),
                Markdown.text(description(setting)),
                Markdown.text(
                        setting.type().range().replace(NAME, "a name").replace(PORT, "a port")));
    }

    /** Omits the description of a node setting from that of the option which overrides it. */
    private static String description(Setting setting) {
        return nodeSettings()
                .filter(overridden ->
                        setting.description()
                                .equals(
                                        overridden.description()
                                                + " Overrides "
                                                + overridden.key()
                                                + "."))
                .map(overridden -> "Overrides " + overridden.key() + ".")
                .findFirst()
                .orElse(setting.description());
    }

    private static Stream<Setting> nodeSettings() {
        return SettingsCatalog.SECTIONS.stream()
                .flatMap(section -> section.of(Scope.NODE).stream());
    }

    private static String rangeOf(String key) {
        return nodeSettings()
                .filter(setting -> setting.key().equals(key))
                .findFirst()
                .orElseThrow()
                .type()
                .range();
    }
}
