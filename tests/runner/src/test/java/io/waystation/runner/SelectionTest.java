package io.waystation.runner;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import static java.nio.charset.StandardCharsets.UTF_8;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Uses the project's table and sources, and a sample of its test classes. */
final class SelectionTest {
    private static final Reactor REACTOR = new Reactor(Path.of("../.."));
    private static final Pattern TAG = Pattern.compile("@Tag\\(\"([\\w-]+)\"\\)");
    private static final String VIEW =
            "webapp/src/main/java/io/waystation/webapp/ui/messaging/GroupView.java";
    private static final String SYSTEM = "tests/system/src/test/java/io/waystation/system/";

    private static final List<Unit> UNITS =
            List.of(
                    unit("backup", "tests/console", "console.BackupsConsoleTest"),
                    unit("console", "tests/console", "console.ConsoleTest"),
                    unit("console-cluster", "tests/console", "console.SitesTest"),
                    unit("old-releases", "tests/system", "system.packaging.PackageUpgradeTest"),
                    unit("packages", "tests/system", "system.packaging.SdkTest"),
                    unit("recovery", "tests/system", "system.recovery.FailingMasterTest"),
                    unit("short", "tests/system", "system.drill.DisasterRecoveryTest"),
                    unit("sites", "tests/system", "system.drill.DisasterRecoveryTest"));

    private final ByteArrayOutputStream output = new ByteArrayOutputStream();

    @ParameterizedTest
    @CsvSource({
        VIEW + ", console console-cluster",
        "webapp/src/main/java/io/waystation/webapp/ui/recovery/backup/BackupsView.java, backup"
                + " console console-cluster",
        "unknown/File.java, backup console console-cluster packages recovery short sites",
        "tests/qualify.new, backup console console-cluster packages recovery short sites",
        "bundles/raft/pom.xml, backup console console-cluster recovery short sites",
        SYSTEM + "recovery/FailingMasterTest.java, recovery",
        SYSTEM + "drill/DisasterRecoveryTest.java, short sites",
        // ExamplesTest calls this class.
        SYSTEM + "packaging/SdkTest.java, packages recovery short sites",
        SYSTEM + "packaging/Shell.java, packages recovery short sites",
        "docs/tasks/recovery.md, recovery sites",
        "docs/tasks/topics.md, ''",
        "docs/images/cluster.svg, ''",
        "tests/console/actions.md, ''",
        "README.md, ''"
    })
    void aChangeSelectsOnlyTheSuitesThatItNeeds(String file, String suites) throws IOException {
        assertEquals(suites, suitesOf(file));
    }

    @Test
    void addsUpTheChangesAndExplainsThem() throws IOException {
        String suites = suitesOf(VIEW, "README.md", "CONTRIBUTING.md", "installer/package.sh");

        assertEquals("console console-cluster packages", suites);
        assertEquals(
                """
                %s
                    selects console console-cluster (the row webapp/src/main/java/io/waystation/webapp/ui/)
                README.md and 1 more
                    selects nothing (a document)
                installer/package.sh
                    selects packages (the row installer/package.sh)
                Changed paths: 4. Selected classes: 3. Selected suites: console console-cluster packages.

                """
                        .formatted(VIEW),
                output.toString(UTF_8));
    }

    @Test
    void everyPathOfTheTableExists() throws IOException {
        for (PathTable.Rule rule : PathTable.read(REACTOR.root()).rules()) {
            Path path = REACTOR.root().resolve(rule.path());
            assertTrue(
                    rule.path().endsWith("/") ? Files.isDirectory(path) : Files.isRegularFile(path),
                    rule.path() + " in " + PathTable.FILE + " does not exist");
        }
    }

    @Test
    void everyNameOfTheTableHasTests() throws IOException {
        Set<String> known = new HashSet<>(Set.of(PathTable.ALL));
        for (String module : REACTOR.modulesWithTests()) {
            known.add(module);
            suitesIn(module).forEach(suite -> known.addAll(List.of(suite, suite + ":" + module)));
        }

        assertEquals(
                List.of(),
                PathTable.read(REACTOR.root()).rules().stream()
                        .flatMap(rule -> rule.names().stream())
                        .filter(name -> !known.contains(name.replaceFirst("^-", "")))
                        .toList());
    }

    @Test
    void refusesARowWithoutAnArrow() {
        assertThrows(RunnerException.class, () -> PathTable.parse(List.of("docs/ packages")));
    }

    private static List<String> suitesIn(String module) throws IOException {
        List<String> tags = new ArrayList<>();
        try (Stream<Path> tree = Files.walk(REACTOR.testSources(module))) {
            for (Path file : tree.filter(each -> each.toString().endsWith(".java")).toList()) {
                TAG.matcher(Files.readString(file))
                        .results()
                        .forEach(tag -> tags.add(tag.group(1)));
            }
        }
        return tags.stream().filter(tag -> !tag.equals("full")).toList();
    }

    private String suitesOf(String... files) throws IOException {
        return new Selection(REACTOR, PathTable.read(REACTOR.root()), UNITS)
                .of(List.of(files), new PrintStream(output, true, UTF_8)).stream()
                        .map(Unit::suite)
                        .collect(Collectors.joining(" "));
    }

    private static Unit unit(String suite, String module, String test) {
        return new Unit(suite, module, "io.waystation." + test);
    }
}
