package io.waystation.management.cluster.rules;

import io.waystation.internal.settings.data.DataSetting;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.io.StringReader;
import java.io.StringWriter;
import java.util.Map;
import java.util.Properties;
import java.util.TreeMap;

/**
 * What a node remembers about the data settings in its file. It is stored beside that file, so that
 * an outdated copy of both contains no edit. Not thread-safe.
 */
final class Baseline {
    /** The values that the file or the command line set at the last start. */
    final Map<String, String> values = new TreeMap<>();

    /** The values that operators have saved for the next start. */
    final Map<String, DataSetting> requests = new TreeMap<>();

    /** The changes that are not yet in the logs of all of the node's groups. */
    final Map<String, DataSetting> changes = new TreeMap<>();

    /** The highest version that the node has seen, so that a slow clock loses no change. */
    long lastVersion;

    boolean isStandalone;

    /** See {@link SiteRules#pairing}. */
    String pairing = "";

    /**
     * Parses the result of {@link #encode}.
     *
     * @throws IllegalArgumentException if the text is damaged
     */
    static Baseline decode(String text) throws IOException {
        Properties entries = new Properties();
        entries.load(new StringReader(text));
        Baseline baseline = new Baseline();
        // This entry is the last line, so a truncated file fails here.
        baseline.lastVersion = Long.parseLong(entries.getProperty("version", ""));
        baseline.isStandalone = Boolean.parseBoolean(entries.getProperty("standalone"));
        baseline.pairing = entries.getProperty("pairing", "");
        for (String key : DataKeys.DEFAULTS.keySet()) {
            baseline.values.compute(key, (_, _) -> entries.getProperty("value." + key));
            baseline.requests.compute(key, (_, _) -> parse(entries.getProperty("request." + key)));
            baseline.changes.compute(key, (_, _) -> parse(entries.getProperty("change." + key)));
        }
        return baseline;
    }

    String encode() throws IOException {
        Properties entries = new Properties();
        entries.setProperty("version", Long.toString(lastVersion));
        entries.setProperty("standalone", Boolean.toString(isStandalone));
        entries.setProperty("pairing", pairing);
        values.forEach((key, value) -> entries.setProperty("value." + key, value));
        requests.forEach((key, request) -> entries.setProperty("request." + key, request.format()));
        changes.forEach((key, change) -> entries.setProperty("change." + key, change.format()));
        StringWriter text = new StringWriter();
        entries.store(text, null);
        return text.toString()
                .replaceFirst(
                        "#.*",
                        "# Written by the node. Do not edit; copy it with waystation.properties.");
    }

    private static @Nullable DataSetting parse(@Nullable String text) {
        return text == null ? null : DataSetting.parse(text);
    }
}
