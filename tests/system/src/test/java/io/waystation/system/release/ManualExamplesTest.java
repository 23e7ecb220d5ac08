package io.waystation.system.release;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.waystation.internal.settings.catalog.SettingsCatalog;

import org.junit.jupiter.api.Test;

import java.nio.file.Files;
import java.util.Map;
import java.util.Set;

/** Checks that this build accepts the command lines and settings in the last release's manual. */
final class ManualExamplesTest {

    /** The command lines that no longer work. The changelog has an upgrade step for each. */
    private static final Set<String> BREAKS = Set.of("waystation quota");

    @Test
    void everyCommandLineParsesExceptForTheBreaks() throws Exception {
        Map<String, String> refusals =
                ManualExamples.refusals(
                        Files.readAllLines(ManualExamples.COMMANDS), Release.CURRENT);
        assertEquals(BREAKS, refusals.keySet(), refusals::toString);
    }

    @Test
    void everySettingHasAValidValue() throws Exception {
        for (String line : Files.readAllLines(ManualExamples.SETTINGS)) {
            String[] parts = line.split(" = ", 2);
            assertDoesNotThrow(
                    () -> SettingsCatalog.find(parts[0]).orElseThrow().parse(parts[1]), line);
        }
    }
}
