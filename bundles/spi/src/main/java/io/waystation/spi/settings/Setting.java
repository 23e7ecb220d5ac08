package io.waystation.spi.settings;

import io.waystation.spi.text.InvalidValueException;
import io.waystation.spi.text.Text;

import java.util.Map;
import java.util.Optional;

/**
 * The declaration of a setting. Validation, error messages, the shipped settings file and the
 * reference documentation are derived from it. Immutable.
 *
 * @param key the name by which users set it
 * @param defaultText the value that applies if the setting is not set. In any scope other than
 *     {@link Scope#NODE}, an empty string means that there is no default
 * @param description complete sentences that state the setting's effect and any special values
 */
public record Setting(
        Scope scope, String key, ValueType type, String defaultText, String description) {

    /**
     * Validates the default value.
     *
     * @throws IllegalArgumentException if the default is invalid
     */
    public Setting {
        if (scope == Scope.NODE || !defaultText.isEmpty()) {
            type.parse(defaultText);
        }
    }

    /** Declares a node setting; the default is a string, a number or a boolean. */
    public static Setting node(
            String key, ValueType type, Object defaultValue, String description) {
        return new Setting(Scope.NODE, key, type, defaultValue.toString(), description);
    }

    /** Declares a setting that is configured per broker group. */
    public static Setting group(String key, ValueType type, String description) {
        return new Setting(Scope.GROUP, key, type, "", description);
    }

    /** Declares a per-group setting that overrides this node setting. */
    public Setting perGroup(String option) {
        return perGroup(option, type);
    }

    /**
     * Declares a per-group setting that overrides this node setting and has a more restrictive
     * value type.
     */
    public Setting perGroup(String option, ValueType narrower) {
        return group(option, narrower, description + " Overrides " + key + ".");
    }

    /**
     * Parses user input into a value. The text is first parsed literally, so that secrets can
     * contain quotes and {@code #}. If that fails, it is parsed again with quotes and comments
     * removed and units converted. A path always loses its enclosing quotes and its comment.
     *
     * @throws IllegalArgumentException with a message for the user, which never contains a secret
     */
    public Object parse(String text) {
        return tryParse(type instanceof ValueType.FilePath ? SettingText.path(text) : text)
                .or(() -> tryParse(SettingText.normalize(this, text)))
                .orElseThrow(() -> new InvalidValueException(invalid(key, text)));
    }

    /**
     * Returns this setting's value from a component's OSGi configuration, or the default if it is
     * not set.
     *
     * @throws IllegalArgumentException if the value is invalid, as in {@link #parse}
     */
    public Object valueIn(Map<String, ?> configuration) {
        Object value = configuration.get(key);
        return parse(value == null ? defaultText : SettingText.format(value));
    }

    /**
     * Returns the canonical form in which a value is stored, such as {@code 72} for {@code 3d} in a
     * setting measured in hours. Invalid text is returned unchanged.
     */
    public String normalize(String text) {
        try {
            String value = SettingText.format(parse(text));
            return type instanceof ValueType.FilePath && !SettingText.path(value).equals(value)
                    ? '"' + value + '"'
                    : value;
        } catch (IllegalArgumentException invalid) {
            return text;
        }
    }

    /** Returns whether a text is valid and already in the form of {@link #normalize}. */
    public boolean isNormalized(String text) {
        return tryParse(text).isPresent() && normalize(text).equals(text);
    }

    /**
     * Returns the unit in which a plain number counts, such as {@code ms} or {@code bytes}, or an
     * empty string.
     */
    public String unit() {
        return type instanceof ValueType.Whole || type instanceof ValueType.OptionalWhole
                ? Quantities.unitName(key)
                : "";
    }

    /**
     * Returns a value as people write it, such as {@code 3 d} for 72 hours. It is never rounded, so
     * {@link #parse} restores the value. Other text is returned unchanged.
     */
    public String readable(String text) {
        return tryParse(text).orElse(text) instanceof Long number
                ? Quantities.readable(key, number)
                : text;
    }

    private Optional<Object> tryParse(String text) {
        try {
            return Optional.of(type.parse(text));
        } catch (IllegalArgumentException invalid) {
            return Optional.empty();
        }
    }

    /** Returns the type's {@link ValueType#range} with its code. */
    public Text validValues() {
        return ValidValues.of(type);
    }

    /** Returns the error for an invalid value that was given under a name. It quotes no secret. */
    public Text invalid(String name, String text) {
        boolean hide = type.isSecret() || text.contains("secret");
        Text problem =
                hide
                        ? Text.of("SETTING_SECRET_VALUE", "{0} must be {1}", name, validValues())
                        : Text.of(
                                "SETTING_VALUE",
                                "{0} must be {1}, not '{2}'",
                                name,
                                validValues(),
                                text);
        return problem.at(name);
    }
}
