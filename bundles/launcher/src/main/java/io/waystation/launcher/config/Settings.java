package io.waystation.launcher.config;

import io.waystation.internal.settings.catalog.SettingsCatalog;
import io.waystation.launcher.home.ConfigurationException;
import io.waystation.launcher.home.Role;
import io.waystation.spi.settings.PluginSettings;
import io.waystation.spi.settings.Scope;
import io.waystation.spi.settings.Setting;
import io.waystation.spi.settings.SettingText;
import io.waystation.spi.text.Text;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * The validated settings of one run of a node. {@code -D} options override the settings file, which
 * overrides the defaults. Immutable.
 *
 * @param values the value of every setting in the catalog, by key
 * @param sources where each key was set (file and line, or {@code -D}); keys that were not set are
 *     absent
 * @param pluginValues the {@code plugin.NAME.*} entries, which are not validated
 * @param warnings what the operator should change, although the node can start
 */
public record Settings(
        Map<String, Object> values,
        Map<String, String> sources,
        Map<String, String> pluginValues,
        List<String> warnings) {

    /**
     * Loads and validates all settings, and reports all errors at once.
     *
     * @throws ConfigurationException listing each error with its file and line, or its {@code -D}
     *     option
     */
    public static Settings load(Path file, Map<String, String> overrides) throws IOException {
        SettingsFile.Content content =
                Files.exists(file)
                        ? SettingsFile.read(file)
                        : new SettingsFile.Content(List.of(), List.of());
        return of(content, overrides, file.toAbsolutePath().resolveSibling("..").normalize());
    }

    static Settings of(SettingsFile.Content content, Map<String, String> overrides, Path home) {
        List<Text> problems =
                new ArrayList<>(content.problems().stream().map(Text::plain).toList());
        Map<String, SettingsFile.Entry> written = new LinkedHashMap<>();
        for (SettingsFile.Entry entry : content.entries()) {
            SettingsFile.Entry first = written.putIfAbsent(entry.key(), entry);
            if (first != null) {
                problems.add(
                        Text.plain(
                                entry.source()
                                        + ": "
                                        + entry.key()
                                        + " is already set in "
                                        + first.source()));
            }
        }
        overrides.forEach((key, value) ->
                written.put(
                        key, new SettingsFile.Entry(key, value.strip(), optionSource(key, value))));
        Settings settings = check(written, home, problems);
        SettingsRules.check(settings, problems);
        if (!problems.isEmpty()) {
            throw new ConfigurationException(problems);
        }
        return settings;
    }

    private static Settings check(
            Map<String, SettingsFile.Entry> written, Path home, List<Text> problems) {
        List<String> warnings = new ArrayList<>();
        Map<String, Object> values = new LinkedHashMap<>();
        Map<String, String> sources = new LinkedHashMap<>();
        Map<String, String> pluginValues = new LinkedHashMap<>();
        SettingsCatalog.of(Scope.NODE)
                .forEach(setting ->
                        values.put(setting.key(), setting.type().parse(setting.defaultText())));
        for (SettingsFile.Entry entry : written.values()) {
            if (PluginSettings.ownerOf(entry.key()).isPresent()) {
                // The plugin validates its own settings, and it may not be installed yet.
                pluginValues.put(entry.key(), entry.value());
                continue;
            }
            Setting setting = SettingsCatalog.find(entry.key()).orElse(null);
            if (setting == null) {
                problems.add(Text.plain(entry.source() + ": " + unknown(entry.key())));
                continue;
            }
            try {
                values.put(entry.key(), setting.parse(entry.value()));
                sources.put(entry.key(), entry.source());
                if (LiteralPaths.isInUse(setting, entry.value(), home)) {
                    values.put(entry.key(), setting.type().parse(entry.value()));
                    warnings.add(LiteralPaths.warning(setting, entry, home));
                }
            } catch (IllegalArgumentException e) {
                problems.add(Text.concat(entry.source() + ": ", Text.of(e)));
            }
        }
        return new Settings(
                Map.copyOf(values),
                Map.copyOf(sources),
                Map.copyOf(pluginValues),
                List.copyOf(warnings));
    }

    private static String unknown(String key) {
        Optional<String> advice = RocketMqKeys.advice(key);
        if (advice.isPresent()) {
            return key
                    + " is a RocketMQ setting; "
                    + advice.get()
                    + " (see 'waystation help import rocketmq')";
        }
        if (key.matches(
                "cluster\\.failureDetectionMs|(group|zone)\\..+\\..+|node\\..+\\.drained")) {
            return key
                    + " applies to the whole cluster; remove it from here, and use 'waystation"
                    + " config set'";
        }
        if (SettingsCatalog.of(Scope.GROUP).stream().anyMatch(option -> option.key().equals(key))) {
            return "%1$s is a broker group's option; use 'waystation config set group.NAME.%1$s=VALUE'"
                    .formatted(key);
        }
        Optional<String> nearest = nearest(key);
        // Do not print an unrecognizable key, because it may be a secret value that an editor
        // wrapped onto a new line.
        if (nearest.isEmpty() && !key.contains(".")) {
            return "unknown setting";
        }
        return "unknown setting '"
                + key
                + "'"
                + nearest.map(suggestion -> ", did you mean " + suggestion + "?").orElse("");
    }

    private static String optionSource(String key, String value) {
        boolean isSecret =
                SettingsCatalog.find(key)
                        .or(() -> nearest(key).flatMap(SettingsCatalog::find))
                        .filter(setting -> setting.type().isSecret())
                        .isPresent();
        return "-D " + key + (isSecret ? "" : "=" + value);
    }

    /** Returns the declared key that is closest to a misspelt one, within three edits. */
    private static Optional<String> nearest(String unknown) {
        return SettingsCatalog.of(Scope.NODE).stream()
                .map(Setting::key)
                .filter(key -> EditDistance.between(key, unknown) <= 3)
                .min(Comparator.comparingInt(key -> EditDistance.between(key, unknown)));
    }

    /** Returns a new map with the normalized text of every value, without the plugins' values. */
    public Map<String, String> texts() {
        Map<String, String> texts = new TreeMap<>();
        values.forEach((key, value) -> texts.put(key, SettingText.format(value)));
        return texts;
    }

    public String text(String key) {
        return (String) value(key);
    }

    /** Returns the entries of a setting that is a list. */
    public List<String> list(String key) {
        return List.of((String[]) value(key));
    }

    public int port(String key) {
        return (Integer) value(key);
    }

    public Set<Role> roles() {
        Set<Role> roles = EnumSet.noneOf(Role.class);
        for (String word : (String[]) value("node.roles")) {
            Role.of(word).ifPresent(roles::add);
        }
        return roles;
    }

    /** Returns the address by which clients reach this node, which defaults to the bind address. */
    public String advertisedAddress() {
        String advertised = text("advertised.address");
        return advertised.isEmpty() ? text("bind.address") : advertised;
    }

    /**
     * Returns the location at which {@code key} was set, for error messages, or "key (default)" if
     * it was not set.
     */
    public String source(String key) {
        String source = sources.get(key);
        return source == null ? key + " (default)" : source;
    }

    public Object value(String key) {
        Object value = values.get(key);
        if (value == null) {
            throw new IllegalArgumentException("not in the catalogue: " + key);
        }
        return value;
    }
}
