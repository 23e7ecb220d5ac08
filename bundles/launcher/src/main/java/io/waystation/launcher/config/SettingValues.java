package io.waystation.launcher.config;

import io.waystation.launcher.text.Quantities;

import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Reads a setting's value as people write it: quoted, in capitals, with a unit or a trailing
 * comment. A text that is valid as it stands keeps that meaning, so secrets and paths may contain
 * quotes and {@code #}.
 */
public final class SettingValues {
    private static final Pattern COMMENT = Pattern.compile("(^|\\h)#.*");
    private static final Pattern QUOTED = Pattern.compile("\"(.*)\"|'(.*)'|“(.*)”");
    public static final Set<String> SHIPPED_STRATEGIES = Set.of("single", "sync", "async", "raft");

    private SettingValues() {}

    /**
     * @throws IllegalArgumentException if the text does not fit the setting's type
     */
    public static Object parse(Setting setting, String text) {
        Object value;
        try {
            value = setting.type().parse(text);
        } catch (IllegalArgumentException notLiteral) {
            value = setting.type().parse(normalize(setting, text));
        }
        // Any other name is that of a plugin, which chooses its own spelling.
        String lowerCase = value.toString().toLowerCase(Locale.ROOT);
        return setting.key().equals("broker.strategy") && SHIPPED_STRATEGIES.contains(lowerCase)
                ? lowerCase
                : value;
    }

    /** Removes a trailing comment and enclosing quotes. */
    public static String bare(String text) {
        String value = withoutComment(text);
        return QUOTED.matcher(value).matches() ? value.substring(1, value.length() - 1) : value;
    }

    private static String withoutComment(String text) {
        return COMMENT.matcher(text).replaceFirst("").strip();
    }

    private static String normalize(Setting setting, String text) {
        String bare = bare(text).replace('，', ',');
        String lowerCase = bare.toLowerCase(Locale.ROOT);
        return switch (setting.type()) {
            // An invalid secret that begins with '#' must not turn into "no secret".
            case ValueType.Secret _ -> text.startsWith("#") ? text : withoutComment(text);
            case ValueType.Flag _ ->
                    switch (lowerCase) {
                        case "yes", "on", "1" -> "true";
                        case "no", "off", "0" -> "false";
                        default -> lowerCase;
                    };
            case ValueType.Choice choice ->
                    choice.words().stream().filter(bare::equalsIgnoreCase).findFirst().orElse(bare);
            case ValueType.Words _, ValueType.Times _ -> lowerCase;
            case ValueType.Whole _ -> Quantities.inUnitOf(setting.key(), bare).orElse(bare);
            default -> bare;
        };
    }
}
