package io.waystation.system.docs;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.waystation.system.drill.Runbook;
import io.waystation.system.server.Locations;

import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Checks that every command in the table of {@code docs/tasks/recovery.md} is executed by a test on
 * real nodes.
 */
final class RunbookTest {
    private static final Pattern USE = Pattern.compile("Runbook\\.command\\(\\s*\"([^\"]+)\"");

    @Test
    void aTestExecutesEachRow() throws IOException {
        List<String> untested = new ArrayList<>(Runbook.rows().keySet());
        assertFalse(untested.isEmpty(), "the table has no command");
        try (Stream<Path> tree =
                Files.walk(Locations.root().resolve("tests/system/src/test/java"))) {
            for (Path source : tree.filter(Files::isRegularFile).toList()) {
                USE.matcher(Files.readString(source))
                        .results()
                        .forEach(use -> untested.removeIf(row -> row.contains(use.group(1))));
            }
        }
        assertEquals(List.of(), untested);
    }

    /**
     * Checks that the table's last column mentions no command or option, because {@link
     * #aTestExecutesEachRow} does not cover that column.
     */
    @Test
    void theDetailsNameNoFurtherCommand() throws IOException {
        try (Stream<String> lines =
                Files.lines(Locations.root().resolve("docs/tasks/recovery.md"))) {
            assertEquals(
                    List.of(),
                    lines.takeWhile(line -> !line.startsWith("## "))
                            .filter(line -> line.matches(".*`(--|waystation )[^|]*\\|"))
                            .toList());
        }
    }
}
