package io.waystation.launcher.config;

import io.waystation.internal.settings.catalog.SettingsCatalog;
import io.waystation.spi.settings.Scope;
import io.waystation.spi.settings.Setting;

import java.util.List;
import java.util.regex.Pattern;

/** Renders the shipped {@code etc/waystation.properties} from the declared settings. Stateless. */
public final class SettingsTemplate {

    private static final Pattern LINE = Pattern.compile("(.{1,98}|\\S+)(?: |$)");
    private static final String HEADER =
"""
# Settings of this Waystation node, one "key = value" per line. Lines that begin with '#' are comments.
# Sizes and durations may have a unit: 10GB, 72h. Secrets and paths are literal: do not quote them.
# Each setting is shown with its default. To change one, remove its '#' and restart the node.
# "waystation run -D key=value" overrides a setting for one run.
""";

    private SettingsTemplate() {}

    /**
     * Returns the text of the default settings file, in which every setting is described and
     * commented out.
     */
    public static String text() {
        StringBuilder text = new StringBuilder(HEADER);
        for (SettingsCatalog.Section section : SettingsCatalog.SECTIONS) {
            List<Setting> settings = section.of(Scope.NODE);
            if (!settings.isEmpty()) {
                text.append("\n### ").append(section.title()).append('\n');
                settings.forEach(setting -> text.append('\n').append(entry(setting)).append('\n'));
            }
        }
        return text.toString();
    }

    private static String entry(Setting setting) {
        return comment(setting.description())
                + comment("Must be " + setting.type().range() + ".")
                + "#%s = %s".formatted(setting.key(), setting.defaultText()).strip();
    }

    private static String comment(String text) {
        return LINE.matcher(text).replaceAll("# $1\n");
    }
}
