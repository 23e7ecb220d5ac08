package io.waystation.launcher.config;

import io.waystation.internal.settings.catalog.SettingsCatalog;
import io.waystation.launcher.home.ConfigurationException;
import io.waystation.launcher.host.FileErrors;
import io.waystation.spi.settings.Scope;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * Reads settings from environment variables: {@code external.brokerPort} from {@code
 * WAYSTATION_EXTERNAL_BROKER_PORT}. Underscores after the prefix do not matter. Stateless.
 */
public final class SettingVariables {
    public static final String PREFIX = "WAYSTATION_";

    private static final String FILE_SUFFIX = "_FILE";
    private static final int FILE_BYTES_MAX = 64 << 10;

    /** The variables of the commands, and those that Kubernetes sets for a service of that name. */
    private static final Pattern NO_SETTING =
            Pattern.compile(
                    "(?s)(HOME|JVM_OPTIONS|PASSWORD|TOKEN|CONSOLE_URL_FILE)=.*"
                        + "|\\w*(SERVICE_(HOST|PORT)|PORT_\\d+_(TCP|UDP|SCTP)|PORT=(tcp|udp|sctp)://).*");

    private SettingVariables() {}

    /**
     * Returns the values by key. An empty variable is not set, and one that ends in {@code _FILE}
     * names a file with the value.
     *
     * @param otherKeys the keys that are accepted besides the node's settings
     * @throws ConfigurationException listing each unknown or invalid variable
     */
    public static Map<String, String> read(
            Map<String, String> environment, List<String> otherKeys) {
        List<String> keys = new ArrayList<>(otherKeys);
        SettingsCatalog.of(Scope.NODE).forEach(setting -> keys.add(setting.key()));
        Map<String, String> values = new TreeMap<>();
        List<String> problems = new ArrayList<>();
        for (Map.Entry<String, String> variable : new TreeMap<>(environment).entrySet()) {
            String name = variable.getKey();
            try {
                if (isSetting(name, variable.getValue())) {
                    add(name, variable.getValue(), keys, values);
                }
            } catch (IllegalArgumentException e) {
                problems.add(name + ": " + e.getMessage());
            } catch (IOException e) {
                problems.add(name + ": " + FileErrors.describe(e));
            }
        }
        if (!problems.isEmpty()) {
            throw new ConfigurationException(problems);
        }
        return values;
    }

    /** Returns the usual name of a key's variable. */
    public static String nameOf(String key) {
        return PREFIX + key.replaceAll("\\.|(?=[A-Z])", "_").toUpperCase(Locale.ROOT);
    }

    private static boolean isSetting(String name, String value) {
        return name.startsWith(PREFIX)
                && !value.isBlank()
                && !NO_SETTING.matcher(name.substring(PREFIX.length()) + "=" + value).matches();
    }

    private static void add(String name, String text, List<String> keys, Map<String, String> values)
            throws IOException {
        boolean isFile =
                name.endsWith(FILE_SUFFIX)
                        && keys.stream().noneMatch(key -> distance(key, name) == 0);
        String key =
                keyOf(
                        isFile ? name.substring(0, name.length() - FILE_SUFFIX.length()) : name,
                        keys);
        String value = (isFile ? content(Path.of(text)) : text).strip();
        if (value.lines().count() != 1) {
            throw new IllegalArgumentException("the value must be one line");
        }
        SettingsCatalog.find(key).ifPresent(setting -> setting.parse(value));
        if (values.put(key, value) != null) {
            throw new IllegalArgumentException("another variable also sets " + key);
        }
    }

    private static String keyOf(String name, List<String> keys) {
        String nearest =
                keys.stream()
                        .min(Comparator.comparingInt(key -> distance(key, name)))
                        .orElseThrow();
        int edits = distance(nearest, name);
        if (edits > 0) {
            throw new IllegalArgumentException(
                    "unknown setting"
                            + (edits > 3 ? "" : ", did you mean " + nameOf(nearest) + "?"));
        }
        return nearest;
    }

    private static int distance(String key, String name) {
        return EditDistance.between(
                nameOf(key).replace("_", ""), name.replace("_", "").toUpperCase(Locale.ROOT));
    }

    private static String content(Path file) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            byte[] bytes = in.readNBytes(FILE_BYTES_MAX + 1);
            String text = SettingsFile.text(bytes);
            if (bytes.length > FILE_BYTES_MAX || text.contains("\uFFFD") || text.contains("\0")) {
                throw new IllegalArgumentException(file + " must be UTF-8 text of at most 64 KiB");
            }
            if (text.isBlank()) {
                throw new IllegalArgumentException(file + " is empty");
            }
            return text;
        }
    }
}
