package io.waystation.system.docs;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertIterableEquals;

import io.waystation.system.server.Locations;

import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Checks that every supported operation in the compatibility and feature tables names an existing
 * test, and that the manual lists the others.
 */
final class CompatibilityTableTest {
    private static final Set<String> STATES = Set.of("works", "partly", "not");
    private static final Pattern TEST = Pattern.compile("`(\\w+)\\.(\\w+)`");
    private static final Pattern LINK = Pattern.compile("\\[([^]]*)]\\([^)]*\\)");
    private static final Pattern LIMITED = Pattern.compile("\\| (partly|not)( supported)?( \\||:)");
    private static final int COLUMNS = 6;
    private static final int STATE = 3;
    private static final int SHOWN_BY = 4;

    @Test
    void everyFeatureHasItsTest() throws IOException {
        assertHaveTests(rows("tests/features.md"));
    }

    @Test
    void everyCompatibilityClaimHasItsTest() throws IOException {
        assertHaveTests(rows("tests/compatibility.md"));
    }

    @Test
    void theManualListsEveryOperationThatDoesNotFullyWork() throws IOException {
        List<String> limited =
                rows("tests/compatibility.md").stream()
                        .filter(row -> LIMITED.matcher(row).find())
                        .toList();
        List<String> listed =
                rows("docs/compatibility.md").stream()
                        .filter(row -> LIMITED.matcher(row).find())
                        .toList();
        assertFalse(limited.isEmpty());
        assertIterableEquals(operations(limited), operations(listed));
    }

    private static List<String> rows(String page) throws IOException {
        return Files.readAllLines(Locations.root().resolve(page)).stream()
                .filter(row -> row.startsWith("| ") && !row.startsWith("| operation"))
                .toList();
    }

    /** Returns the first column of each Markdown table row, with links replaced by their text. */
    private static List<String> operations(List<String> rows) {
        return rows.stream()
                .map(row -> LINK.matcher(row.split("\\|", 3)[1]).replaceAll("$1"))
                .toList();
    }

    private static void assertHaveTests(List<String> rows) throws IOException {
        Map<String, String> tests = tests();
        List<String> problems = new ArrayList<>();
        rows.forEach(row -> check(row, tests, problems));
        assertEquals(List.of(), problems);
    }

    private static void check(String row, Map<String, String> tests, List<String> problems) {
        String[] cells = row.substring(1, row.lastIndexOf('|')).split("\\|", -1);
        if (cells.length != COLUMNS) {
            problems.add("not " + COLUMNS + " columns: " + row);
            return;
        }
        String state = cells[STATE].strip().replaceAll("[:(].*", "").strip();
        boolean hasTest = TEST.matcher(cells[SHOWN_BY]).find();
        if (!STATES.contains(state) || (!hasTest && !state.equals("not"))) {
            problems.add("state '" + state + "' without a test: " + row);
        }
        TEST.matcher(row)
                .results()
                .filter(test ->
                        !tests.getOrDefault(test.group(1), "").contains(" " + test.group(2) + "("))
                .forEach(test -> problems.add("no such test: " + test.group()));
    }

    /** Returns the source text of the test classes of all modules, by simple class name. */
    static Map<String, String> tests() throws IOException {
        Map<String, String> tests = new HashMap<>();
        for (String top : List.of("bundles", "plugins", "tests", "installer", "webapp")) {
            Path directory = Locations.root().resolve(top);
            if (Files.isDirectory(directory)) {
                Files.walkFileTree(directory, new TestSources(tests));
            }
        }
        return tests;
    }

    /**
     * Collects test sources. Skips {@code target} directories, where the servers of other tests
     * create and delete files concurrently.
     */
    private static final class TestSources extends SimpleFileVisitor<Path> {
        private final Map<String, String> tests;

        TestSources(Map<String, String> tests) {
            this.tests = tests;
        }

        @Override
        public FileVisitResult preVisitDirectory(Path directory, BasicFileAttributes attributes) {
            return directory.endsWith("target")
                    ? FileVisitResult.SKIP_SUBTREE
                    : FileVisitResult.CONTINUE;
        }

        @Override
        public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
            if (file.toString().contains("src/test/java")
                    && file.toString().endsWith("Test.java")) {
                tests.merge(name(file), text(file), String::concat);
            }
            return FileVisitResult.CONTINUE;
        }
    }

    private static String name(Path file) {
        return file.getFileName().toString().replace(".java", "");
    }

    private static String text(Path file) {
        try {
            return Files.readString(file);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
