package io.waystation.launcher.config;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Every setting of a node: what {@link DeclaredSettings} declares, to be found by key and as text.
 *
 * <p>{@code appliance-config/etc/waystation.properties} is this catalogue as text; a test compares
 * the two.
 */
public final class SettingsCatalogue {

    private static final int WIDTH = 100;

    /** The order is that of the file. */
    public static final List<Setting> ALL = DeclaredSettings.all();

    private static final Map<String, Setting> BY_KEY = new LinkedHashMap<>();

    static {
        ALL.forEach(setting -> BY_KEY.put(setting.key(), setting));
    }

    private SettingsCatalogue() {}

    public static Optional<Setting> find(String key) {
        return Optional.ofNullable(BY_KEY.get(key));
    }

    /** The key that was probably meant by {@code unknown}: the nearest within three edits. */
    static Optional<String> nearest(String unknown) {
        return ALL.stream()
                .map(Setting::key)
                .filter(key -> EditDistance.between(key, unknown) <= 3)
                .min((a, b) -> EditDistance.between(a, unknown) - EditDistance.between(b, unknown));
    }

    /**
     * The text of {@code etc/waystation.properties} as it is installed: each setting explained, at
     * its default.
     */
    static String fileText() {
        StringBuilder text =
                new StringBuilder(
                        """
                        # Settings of this Waystation node. A line "key = value" sets one; a line that begins with '#' is a comment.
                        # Sizes and times may have a unit: 10GB, 72h. Secrets and paths are literal: do not quote them.
                        # Each setting stands here at its default, as a comment: take the '#' away to change it, then restart the
                        # node. "waystation run -D key=value" overrides a line of this file for one run.
                        """);
        for (Setting setting : ALL) {
            text.append('\n');
            wrap(setting.help()).forEach(line -> text.append("# ").append(line).append('\n'));
            wrap("Must be " + setting.type().range() + ".")
                    .forEach(line -> text.append("# ").append(line).append('\n'));
            text.append('#').append(setting.key()).append(" =");
            text.append(setting.defaultText().isEmpty() ? "" : " " + setting.defaultText())
                    .append('\n');
        }
        return text.toString();
    }

    private static List<String> wrap(String text) {
        List<String> lines = new ArrayList<>();
        StringBuilder line = new StringBuilder();
        for (String word : text.split(" ", -1)) {
            if (!line.isEmpty() && line.length() + 1 + word.length() > WIDTH) {
                lines.add(line.toString());
                line.setLength(0);
            }
            line.append(line.isEmpty() ? "" : " ").append(word);
        }
        lines.add(line.toString());
        return lines;
    }
}
