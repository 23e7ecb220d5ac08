package io.waystation.system.docs;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.waystation.system.server.Locations;

import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Checks that every long-running test belongs to a suite that {@code tests/suites.md} lists. */
final class SuiteTagsTest {
    private static final String FULL = "@Tag(\"full\")";
    private static final Pattern SUITE = Pattern.compile("`([\\w-]+)`[, ]");

    @Test
    void noLongTestIsOutsideTheSuites() throws IOException {
        String tag = "@Tag\\(\"(" + suites() + ")\"\\)";
        Pattern onClass = Pattern.compile("(?m)^" + tag);
        Pattern alone = Pattern.compile(Pattern.quote(FULL) + "(?!\\s*" + tag + ")");
        assertEquals(
                List.of(),
                CompatibilityTableTest.tests().entrySet().stream()
                        .filter(test -> !onClass.matcher(test.getValue()).find())
                        .filter(test -> alone.matcher(test.getValue()).find())
                        .map(Map.Entry::getKey)
                        .toList());
    }

    private static String suites() throws IOException {
        return Files.readAllLines(Locations.root().resolve("tests/suites.md")).stream()
                .dropWhile(line -> !line.equals("## Suites"))
                .takeWhile(line -> !line.isEmpty())
                .filter(line -> line.startsWith("| `"))
                .flatMap(row -> SUITE.matcher(row.split("\\|", -1)[1]).results())
                .map(name -> name.group(1))
                .collect(Collectors.joining("|"));
    }
}
