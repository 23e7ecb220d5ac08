package io.waystation.simulation.reference;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.launcher.config.SettingsTemplate;

import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Checks that the generated reference pages and settings file match the commands and settings
 * declared in the code. With {@code -Dwaystation.write=true}, regenerates the files.
 */
final class ReferenceTest {

    private static final Path ROOT = Path.of("../..");
    private static final String REGENERATE =
            "mvn -pl tests/simulation -am verify -Dtest=ReferenceTest"
                    + " -Dsurefire.failIfNoSpecifiedTests=false -Dwaystation.write=true";

    @Test
    void settingsFileIsCurrent() throws IOException {
        check("appliance-config/etc/waystation.properties", SettingsTemplate.text());
    }

    @Test
    void settingsReferenceIsCurrent() throws IOException {
        check("docs/reference/settings.md", SettingsPage.text());
    }

    @Test
    void alarmReferenceIsCurrent() throws IOException {
        check("docs/reference/alarms.md", AlarmsPage.text());
    }

    @Test
    void cliReferenceIsCurrent() throws IOException {
        check("docs/reference/cli.md", CliPage.text());
    }

    private static void check(String name, String expected) throws IOException {
        Path file = ROOT.resolve(name);
        if (Boolean.getBoolean("waystation.write")) {
            Files.writeString(file, expected);
        }
        assertTrue(
                expected.equals(Files.readString(file)),
                name + " is out of date; run: " + REGENERATE);
    }
}
