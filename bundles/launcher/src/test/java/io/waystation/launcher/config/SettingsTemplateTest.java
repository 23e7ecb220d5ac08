package io.waystation.launcher.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.internal.settings.catalog.SettingsCatalog;
import io.waystation.launcher.home.Role;
import io.waystation.spi.settings.Scope;
import io.waystation.spi.settings.Setting;
import io.waystation.spi.settings.SettingText;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

class SettingsTemplateTest {

    @Test
    void uncommentingEverySettingYieldsTheDefaults(@TempDir Path directory) throws IOException {
        Path file =
                Files.writeString(
                        directory.resolve("all.properties"),
                        SettingsTemplate.text().replaceAll("(?m)^#(?=[a-z])", ""));

        Settings written = Settings.load(file, Map.of());

        assertEquals(SettingsCatalog.of(Scope.NODE).size(), written.sources().size());
        for (Setting setting : SettingsCatalog.of(Scope.NODE)) {
            assertEquals(
                    setting.defaultText(),
                    SettingText.format(written.value(setting.key())),
                    setting.key());
        }
    }

    @Test
    void everyRoleCanBeConfigured() {
        assertTrue(SettingsCatalog.get("node.roles").isNormalized(String.join(",", Role.labels())));
    }
}
