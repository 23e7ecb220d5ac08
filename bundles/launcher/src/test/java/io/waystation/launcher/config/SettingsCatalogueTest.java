package io.waystation.launcher.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

class SettingsCatalogueTest {

    /** Says that the installed file is to be written instead of compared. */
    private static final String WRITE = "waystation.write";

    private static final Path INSTALLED =
            Path.of("../../appliance-config/etc/waystation.properties");

    @Test
    void installedFileIsTheCatalogueAsText() throws IOException {
        if (Boolean.getBoolean(WRITE)) {
            Files.writeString(INSTALLED, SettingsCatalogue.fileText());
        }
        assertEquals(
                SettingsCatalogue.fileText(),
                Files.readString(INSTALLED),
                "run: mvn -pl bundles/launcher test -Dtest=SettingsCatalogueTest -D"
                        + WRITE
                        + "=true");
    }

    @Test
    void everyKeyThatScriptsRelyOnIsThere() {
        for (String key :
                List.of(
                        "node.id",
                        "node.zone",
                        "node.roles",
                        "bind.address",
                        "advertised.address",
                        "nameserver.port",
                        "nameserver.list",
                        "broker.group",
                        "broker.port",
                        "transport.port",
                        "cluster.nodes",
                        "controller.port",
                        "controller.voters",
                        "broker.groups",
                        "hazelcast.port",
                        "console.port",
                        "store.flush")) {
            assertTrue(SettingsCatalogue.find(key).isPresent(), key);
        }
    }

    @Test
    void installedFileWithEveryCommentTakenAwayMeansTheDefaults(@TempDir Path folder)
            throws IOException {
        String uncommented =
                Files.readString(INSTALLED)
                        .lines()
                        .map(line -> line.matches("#[a-z]+\\..*=.*") ? line.substring(1) : line)
                        .reduce("", (text, line) -> text + line + "\n");
        Path file = Files.writeString(folder.resolve("all.properties"), uncommented);

        Settings written = Settings.load(file, Map.of());
        Settings defaults = Settings.load(folder.resolve("absent.properties"), Map.of());

        assertEquals(SettingsCatalogue.ALL.size(), written.sources().size());
        for (Setting setting : SettingsCatalogue.ALL) {
            assertEquals(
                    text(defaults.value(setting.key())),
                    text(written.value(setting.key())),
                    setting.key());
        }
    }

    private static String text(Object value) {
        return value instanceof String[] words ? String.join(",", words) : value.toString();
    }
}
