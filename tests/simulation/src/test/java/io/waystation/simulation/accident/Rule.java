package io.waystation.simulation.accident;

import io.waystation.internal.settings.Owner;
import io.waystation.internal.settings.catalog.SettingsCatalog;
import io.waystation.internal.site.SiteConfiguration;
import io.waystation.spi.settings.Setting;
import io.waystation.spi.settings.ValueType;

import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A setting that scenarios change. Every number, flag, choice and list of durations in the catalogs
 * is one, unless it is {@link #FIXED}.
 */
record Rule(Setting setting) {
    static final String HOURS = "broker.retention.hours";
    static final String GROUP_HOURS = "retentionHours";

    /**
     * The settings that the layout depends on: its identities, its ports, its TLS and its number of
     * durable copies.
     */
    private static final Pattern FIXED =
            Pattern.compile(
                    ".*advertisedPort|broker.vipChannel|tls.mode|console.tls"
                        + "|node.generation|strategy|.*minInSync|minZones|store.flush|dr.mode|dr.mirrorLoss|dr.failoverLoss");

    /**
     * Values for the settings without a default to derive them from. Only the age limits delete.
     */
    private static final Map<String, List<Long>> SAMPLES =
            Map.of(
                    HOURS,
                    List.of(0L, 24L, 168L, 720L),
                    GROUP_HOURS,
                    List.of(0L, 48L, 240L, 480L),
                    "broker.retention.diskPercent",
                    List.of(0L, 99L, 100L),
                    "dr.startupWaitMs",
                    List.of(2_000L, 3_000L, 4_000L),
                    "inSyncLagMs",
                    List.of(1_500L, 2_000L));

    static final List<Rule> ALL =
            Stream.concat(
                            SettingsCatalog.SECTIONS.stream()
                                    .flatMap(section -> section.settings().stream()),
                            Stream.of(io.waystation.management.core.state.Setting.values())
                                    .map(console -> console.declaration()))
                    .filter(setting -> !FIXED.matcher(setting.key()).matches())
                    .map(Rule::new)
                    .filter(rule -> !rule.values().isEmpty())
                    .toList();

    /** The commands that change settings. */
    enum Command {
        CONSOLE,
        CONFIG_SET,
        DR_SET,
        SETTINGS_SET
    }

    static Rule of(String key) {
        return ALL.stream()
                .filter(rule -> rule.key().equals(key))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("No scenario changes " + key));
    }

    String key() {
        return setting.key();
    }

    Command command() {
        return switch (setting.scope()) {
            case CONSOLE -> Command.CONSOLE;
            case GROUP, CLUSTER -> Command.CONFIG_SET;
            case NODE ->
                    SiteConfiguration.KEYS.contains(key()) ? Command.DR_SET : Command.SETTINGS_SET;
        };
    }

    /** Returns where a change must take effect. */
    Owner reach() {
        return switch (command()) {
            case CONSOLE, DR_SET -> Owner.INSTALLATION;
            case CONFIG_SET, SETTINGS_SET -> SettingsCatalog.ownerOf(key());
        };
    }

    /** Returns values with which the installation keeps working. */
    List<?> values() {
        return switch (setting.type()) {
            case ValueType.Whole range -> SAMPLES.getOrDefault(key(), numbers(range));
            case ValueType.OptionalWhole _ -> SAMPLES.getOrDefault(key(), List.of());
            case ValueType.Flag _ -> List.of(true, false);
            case ValueType.Choice choice -> choice.words();
            case ValueType.Times _ -> List.of("7s", "3m", "1h");
            default -> List.of();
        };
    }

    /** A default of zero means no limit, to which the highest values are closest. */
    private List<Long> numbers(ValueType.Whole range) {
        long usual =
                Long.parseLong(
                        "0"
                                + Deployment.COMMON_SETTINGS.getOrDefault(
                                        key(), setting.defaultText()));
        return usual == 0
                ? List.of(range.max() / 2, range.max())
                : Stream.of(usual, usual * 3 / 2, usual * 2)
                        .map(value -> Math.min(value, range.max()))
                        .toList();
    }
}
