package io.waystation.launcher.node;

import io.waystation.internal.file.DurableFiles;
import io.waystation.internal.settings.catalog.SettingsCatalog;
import io.waystation.launcher.config.SettingsEditor;
import io.waystation.launcher.config.SettingsFile;
import io.waystation.launcher.home.ConfigurationException;
import io.waystation.launcher.home.Home;
import io.waystation.spi.settings.Setting;
import io.waystation.spi.settings.SettingText;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.zip.CRC32C;

/**
 * The entries of the settings file with which a node last became ready, kept in its data directory.
 * Secrets and the settings of plugins, which may be secrets, are recorded with an empty value. The
 * file is in the format of a settings file, after a comment with the CRC-32C of the rest.
 */
record RecordedSettings(Home home) {
    private static final Logger LOG = LoggerFactory.getLogger(RecordedSettings.class);

    Path file() {
        return home.data().resolve("node.settings");
    }

    /** Returns the values by key, or empty if the file is missing or damaged. */
    Optional<Map<String, String>> read() throws IOException {
        if (Files.notExists(file())) {
            return Optional.empty();
        }
        String text = new String(Files.readAllBytes(file()), StandardCharsets.UTF_8);
        if (!text.equals(withChecksum(text.substring(text.indexOf('\n') + 1)))) {
            LOG.warn("Ignoring {}, which is damaged. It will be rewritten", file());
            return Optional.empty();
        }
        return Optional.of(SettingsFile.values(file()));
    }

    void write(Map<String, String> values) throws IOException {
        StringBuilder text = new StringBuilder();
        new TreeMap<>(values)
                .forEach((key, value) ->
                        text.append(
                                key
                                        + " = "
                                        + (SettingsEditor.mayBeSecret(key) ? "" : value)
                                        + "\n"));
        DurableFiles.replace(file(), withChecksum(text.toString()));
    }

    /** Returns the value of a declared setting among the entries of a file, or else its default. */
    static String text(Map<String, String> values, String key) {
        Setting setting = SettingsCatalog.find(key).orElseThrow();
        String text = values.getOrDefault(key, "");
        try {
            return text.isEmpty() ? setting.defaultText() : SettingText.format(setting.parse(text));
        } catch (IllegalArgumentException e) {
            throw new ConfigurationException(List.of(String.valueOf(e.getMessage())));
        }
    }

    private static String withChecksum(String content) {
        CRC32C checksum = new CRC32C();
        checksum.update(content.getBytes(StandardCharsets.UTF_8));
        return "# Written by Waystation. Do not edit. %08x\n".formatted(checksum.getValue())
                + content;
    }
}
