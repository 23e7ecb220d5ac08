package io.waystation.launcher.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.internal.settings.catalog.SettingsCatalog;
import io.waystation.launcher.home.Home;
import io.waystation.spi.settings.Scope;
import io.waystation.spi.settings.Setting;
import io.waystation.spi.settings.ValueType;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

class PathSettingsTest {
    private static final String KEY = "backup.directory";

    private final Home home;

    PathSettingsTest(@TempDir Path directory) throws IOException {
        home = new Home(directory);
        Files.createDirectory(home.etc());
    }

    private Settings load(String text) throws IOException {
        Files.writeString(home.settings(), text);
        return Settings.load(home.settings(), Map.of());
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
                    "/mnt/backups"|/mnt/backups
                    '/mnt/backups'|/mnt/backups
                    “/mnt/backups”|/mnt/backups
                    "/mnt/backups" # the "NAS"|/mnt/backups
                    /mnt/backups # nightly|/mnt/backups
                    "/mnt/disk #2"|/mnt/disk #2
                    /mnt/disk#2|/mnt/disk#2
                    /mnt/it's here|/mnt/it's here
                    ""|``
                    """)
    void everyPathSettingLosesItsQuotesAndComment(String written, String path) throws IOException {
        List<Setting> paths =
                SettingsCatalog.of(Scope.NODE).stream()
                        .filter(each -> each.type() instanceof ValueType.FilePath)
                        .toList();

        Settings settings =
                load(
                        paths.stream()
                                .map(each -> each.key() + " = " + written + "\n")
                                .collect(Collectors.joining()));

        assertTrue(paths.contains(SettingsCatalog.get(KEY)));
        assertEquals(List.of(), settings.warnings());
        for (Setting setting : paths) {
            assertEquals(path, settings.text(setting.key()), setting.key());
            assertEquals(
                    path, setting.parse(setting.normalize(written)), "as the console saves it");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"\"/mnt/backups\"", "backups # nightly"})
    void aLiteralDirectoryStaysInUseWhileItHoldsData(String written) throws IOException {
        Path literal = Files.createDirectories(home.root().resolve(written));
        Path backup = Files.createDirectory(literal.resolve("backup-1"));

        Settings kept = load(KEY + " = " + written);

        assertEquals(literal, home.root().resolve(kept.text(KEY)));
        assertTrue(kept.warnings().getFirst().contains(KEY + " stays at " + literal));
        assertEquals(kept.texts(), new SettingsEditor(home, Map.of()).preview(Map.of()).texts());

        Files.delete(backup);
        Settings moved = load(KEY + " = " + written);
        assertTrue(moved.text(KEY).matches("(/mnt/)?backups"), moved.text(KEY));
        assertEquals(List.of(), moved.warnings());
    }

    @Test
    void aLiteralFileStaysInUse() throws IOException {
        Files.writeString(home.root().resolve("'phrase'"), "passphrase");

        Settings settings = load("backup.passphraseFile = 'phrase'");

        assertEquals("'phrase'", settings.text("backup.passphraseFile"));
        assertEquals(1, settings.warnings().size());
    }
}
