package io.waystation.console;

import org.awaitility.Awaitility;
import org.junit.jupiter.api.TestInfo;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/** Checks the audit records that nodes write to their logs for each requested change. */
final class AuditRecords {

    /**
     * How long to wait for an audit record to appear in a log. A node writes the record only after
     * the action has taken effect.
     */
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    /** The name prefix of read-only actions, which are not audited. */
    private static final String READ_ONLY_PREFIX = "SEE_";

    private AuditRecords() {}

    /**
     * Asserts that the nodes have logged a success record for each audited action in the test's
     * {@link CarriesOut} annotations.
     *
     * @param homes the nodes' home directories
     */
    static void check(TestInfo test, List<Path> homes) {
        Stream.of(test.getTestMethod().orElseThrow().getAnnotationsByType(CarriesOut.class))
                .flatMap(each -> Stream.of(each.value()))
                .filter(action -> !action.startsWith(READ_ONLY_PREFIX))
                .forEach(action ->
                        Awaitility.await("an audit record of " + action)
                                .atMost(TIMEOUT)
                                .until(() -> isDone(action, homes)));
    }

    private static boolean isDone(String action, List<Path> homes) throws IOException {
        for (Path home : homes) {
            if (Files.readString(home.resolve("log/waystation.log"))
                    .lines()
                    .anyMatch(line ->
                            line.contains(": " + action + " ") && line.endsWith(": done"))) {
                return true;
            }
        }
        return false;
    }
}
