package io.waystation.console;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.awaitility.Awaitility;
import org.junit.jupiter.api.TestInfo;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Checks the audit records that nodes write to their logs for each requested change. {@link
 * Chromium} turns every click into a double-click, so they also show that an action runs once.
 */
final class AuditRecords {

    /**
     * How long to wait for an audit record to appear in a log. A node writes the record only after
     * the action has taken effect.
     */
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    /** The names of read-only actions, which are not audited. */
    private static final String READ_ONLY = "SEE_.*|TEST_CLIENT_CERTIFICATE";

    private static final Pattern RECORD =
            Pattern.compile(
                    "(?m)^(\\S+Z) .*ActionGuard - (.*?) from \\S*: (\\w+) (.*?): (?:done$|[A-Z_]+:"
                            + " .*)");

    /** The user of the command line, whose actions prove nothing about the console. */
    private static final String LOCAL_USER = "(local)";

    private record Entry(Instant time, String action, String target, boolean isDoneInConsole) {}

    private AuditRecords() {}

    /**
     * Asserts that each audited action in the test's {@link CarriesOut} annotations has succeeded
     * for a user of the console, and that no double-click has run it twice.
     *
     * @param homes the nodes' home directories
     */
    static void check(TestInfo test, List<Path> homes) {
        check(Stream.of(test.getTestMethod().orElseThrow()), homes);
    }

    /** Checks the actions of a class whose only test runs in a JVM of its own. */
    static void check(Class<?> test, List<Path> homes) {
        check(Stream.of(test.getDeclaredMethods()), homes);
    }

    private static void check(Stream<Method> tests, List<Path> homes) {
        List<String> actions =
                tests.flatMap(test -> Stream.of(test.getAnnotationsByType(CarriesOut.class)))
                        .flatMap(each -> Stream.of(each.value()))
                        .filter(action -> !action.matches(READ_ONLY))
                        .toList();
        for (String action : actions) {
            Awaitility.await("an audit record of " + action + " in the console")
                    .atMost(TIMEOUT)
                    .until(() -> homes.stream().anyMatch(home -> isDone(action, home)));
        }
        homes.forEach(home -> checkOnce(actions, home));
    }

    /** Asserts that no double-click has made a node attempt one of the actions twice. */
    private static void checkOnce(List<String> actions, Path home) {
        Map<List<String>, Entry> latest = new HashMap<>();
        List<Entry> repeats = new ArrayList<>();
        for (Entry entry : entries(home)) {
            if (entry.action.equals("SIGN_IN")) {
                // Each command of the command line signs in, and may repeat an action.
                latest.clear();
            } else if (actions.contains(entry.action)) {
                Entry previous = latest.put(List.of(entry.action, entry.target), entry);
                if (previous != null && !Gestures.anyBetween(previous.time, entry.time)) {
                    repeats.add(entry);
                }
            }
        }
        assertEquals(List.of(), repeats, "the actions that one double-click has run again");
    }

    private static boolean isDone(String action, Path home) {
        return entries(home).stream()
                .anyMatch(each -> each.action.equals(action) && each.isDoneInConsole);
    }

    private static List<Entry> entries(Path home) {
        try {
            return RECORD.matcher(Files.readString(home.resolve("log/waystation.log")))
                    .results()
                    .map(line ->
                            new Entry(
                                    Instant.parse(line.group(1)),
                                    line.group(3),
                                    line.group(4),
                                    line.group().endsWith(": done")
                                            && !line.group(2).equals(LOCAL_USER)))
                    .toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
