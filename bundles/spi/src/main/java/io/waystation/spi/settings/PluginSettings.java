package io.waystation.spi.settings;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The validated settings of one plugin. Immutable.
 *
 * <p>A node passes the {@code plugin.NAME.*} lines of its settings file to components with the
 * configuration PID {@code io.waystation.plugin.NAME}. The plugin validates them when it starts, so
 * neither a missing plugin nor an invalid value stops the node.
 */
public final class PluginSettings {

    /**
     * The prefix that, followed by a plugin's name, forms the PID of the plugin's configuration.
     */
    public static final String PID_PREFIX = "io.waystation.plugin.";

    private static final Pattern KEY = Pattern.compile("plugin\\.([\\w-]+)\\..+");

    private final Map<Setting, Object> values;

    private PluginSettings(Map<Setting, Object> values) {
        this.values = Map.copyOf(values);
    }

    /**
     * Parses and validates the OSGi configuration of a plugin's component. Call it from the
     * component's constructor.
     *
     * @param declared all settings that the plugin declares
     * @throws IllegalArgumentException if a value is invalid or a key is unknown; the message names
     *     all of them
     */
    public static PluginSettings read(Map<String, ?> configuration, Setting... declared) {
        List<String> keys = Stream.of(declared).map(Setting::key).toList();
        List<String> problems = new ArrayList<>();
        for (String key : new TreeSet<>(configuration.keySet())) {
            if (ownerOf(key).isPresent() && !keys.contains(key)) {
                problems.add("unknown setting '" + key + "', expected one of " + keys);
            }
        }
        Map<Setting, Object> values = new HashMap<>();
        for (Setting setting : declared) {
            if (ownerOf(setting.key()).isEmpty()) {
                problems.add(setting.key() + " must be named plugin.NAME.KEY");
            }
            try {
                values.put(setting, setting.valueIn(configuration));
            } catch (IllegalArgumentException e) {
                problems.add(String.valueOf(e.getMessage()));
            }
        }
        if (!problems.isEmpty()) {
            throw new IllegalArgumentException(String.join("; ", problems));
        }
        return new PluginSettings(values);
    }

    /**
     * Returns the plugin name from a key of the form {@code plugin.NAME.KEY}, or empty for any
     * other key.
     */
    public static Optional<String> ownerOf(String key) {
        Matcher matcher = KEY.matcher(key);
        return matcher.matches() ? Optional.of(matcher.group(1)) : Optional.empty();
    }

    /** Returns the value of an integer or port setting. */
    public long number(Setting setting) {
        return ((Number) value(setting)).longValue();
    }

    /** Returns the value of a {@link ValueType.Flag} setting. */
    public boolean flag(Setting setting) {
        return (Boolean) value(setting);
    }

    /** Returns the value of any setting as text; lists are separated by commas. */
    public String text(Setting setting) {
        return SettingText.format(value(setting));
    }

    private Object value(Setting setting) {
        return Objects.requireNonNull(
                values.get(setting), () -> setting.key() + " was not declared");
    }
}
