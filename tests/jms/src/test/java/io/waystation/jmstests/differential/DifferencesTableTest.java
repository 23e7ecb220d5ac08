package io.waystation.jmstests.differential;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Checks the manual's table of differences. With {@code -Dwaystation.write=true}, rewrites it. */
class DifferencesTableTest {
    private static final Path PAGE = Path.of("../../docs/tasks/activemq.md");

    @Test
    void theManualHasTheKnownDifferences() throws IOException {
        String table = KnownDifferences.table();
        String page = Files.readString(PAGE);
        int start = page.indexOf(table.lines().findFirst().orElseThrow());
        int end = page.indexOf("\n\n", start) + 1;
        if (Boolean.getBoolean("waystation.write")) {
            Files.writeString(PAGE, page.substring(0, start) + table + page.substring(end));
            return;
        }
        assertEquals(
                table,
                page.substring(start, end),
                "The table is out of date; run: mvn -pl tests/jms -am verify"
                        + " -Dtest=DifferencesTableTest -Dsurefire.failIfNoSpecifiedTests=false"
                        + " -Dwaystation.write=true");
    }
}
