package io.waystation.management.cluster.settings;

import io.waystation.controller.options.ConfigurationCatalogue;
import io.waystation.internal.settings.catalog.SettingsCatalog;
import io.waystation.spi.settings.Setting;
import io.waystation.spi.settings.ValueType;
import io.waystation.spi.text.Text;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * What a form needs to know about a setting.
 *
 * @param section the English title of the related settings
 * @param unit the unit of a plain number, such as {@code ms}; empty if there is none
 * @param choices all valid values; empty if they cannot be listed
 * @param validValues describes the valid values, in English
 * @param secret whether values are hidden
 */
public record Declaration(
        String key,
        String section,
        String description,
        String defaultValue,
        String unit,
        List<String> choices,
        Text validValues,
        boolean secret,
        ManagedBy managedBy) {

    /** The section of the {@code plugin.NAME.KEY} settings. */
    public static final String PLUGINS = "Plugins";

    /** What is shown in place of a secret that is set. */
    public static final String HIDDEN = "***";

    static Declaration of(Setting setting, String section, ManagedBy managedBy) {
        List<String> choices =
                switch (setting.type()) {
                    case ValueType.Choice choice -> choice.words();
                    case ValueType.Flag _ -> List.of("true", "false");
                    default -> List.of();
                };
        return new Declaration(
                setting.key(),
                section,
                setting.description(),
                setting.defaultText(),
                setting.unit(),
                choices,
                setting.validValues(),
                setting.type().isSecret(),
                managedBy);
    }

    /** Describes a plugin's setting. Only the plugin knows its type, so it counts as a secret. */
    static Declaration ofPlugin(String key) {
        return new Declaration(
                key,
                PLUGINS,
                "Setting of a plugin, which validates it when it starts.",
                "",
                "",
                List.of(),
                Text.plain("text"),
                true,
                ManagedBy.FORM);
    }

    /** Returns a node setting's value, or {@link #HIDDEN} unless it is known to be no secret. */
    static String shown(String key, String value) {
        boolean isPublic =
                SettingsCatalog.find(key).filter(each -> !each.type().isSecret()).isPresent();
        return isPublic || value.isEmpty() ? value : HIDDEN;
    }

    /** Returns whether a user's input is valid by itself. Empty input restores the default. */
    public boolean accepts(String text) {
        return text.isEmpty()
                || setting().map(each -> each.isNormalized(each.normalize(text))).orElse(true);
    }

    /** Returns a value in the unit that suits it, such as {@code 64 MiB}. */
    public String readable(String value) {
        return setting().map(each -> each.readable(value)).orElse(value);
    }

    private Optional<Setting> setting() {
        return SettingsCatalog.find(key)
                .or(() ->
                        Stream.concat(
                                        ConfigurationCatalogue.GROUP_OPTIONS.stream(),
                                        ConfigurationCatalogue.CLUSTER_OPTIONS.stream())
                                .filter(option -> option.key().equals(key))
                                .findFirst());
    }
}
