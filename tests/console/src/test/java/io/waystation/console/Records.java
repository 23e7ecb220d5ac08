package io.waystation.console;

import org.awaitility.Awaitility;
import org.junit.jupiter.api.TestInfo;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/** What nodes write into their logs of each change that was asked of them. */
final class Records {

    /** A record comes after what it is about. */
    private static final Duration LIMIT = Duration.ofSeconds(30);

    /** Such actions change nothing, and are not recorded. */
    private static final String LOOK = "SEE_";

    private Records() {}

    /**
     * Fails when a test says that it {@linkplain CarriesOut carries out} what no node has done.
     *
     * @param homes of the nodes
     */
    static void check(TestInfo test, List<Path> homes) {
        Stream.of(test.getTestMethod().orElseThrow().getAnnotationsByType(CarriesOut.class))
                .flatMap(each -> Stream.of(each.value()))
                .filter(action -> !action.startsWith(LOOK))
                .forEach(
                        action ->
                                Awaitility.await("a record that somebody did " + action)
                                        .atMost(LIMIT)
                                        .until(() -> isDone(action, homes)));
    }

    private static boolean isDone(String action, List<Path> homes) throws IOException {
        for (Path home : homes) {
            if (Files.readString(home.resolve("log/waystation.log"))
                    .lines()
                    .anyMatch(
                            line ->
                                    line.contains(": " + action + " ")
                                            && line.endsWith(": done"))) {
                return true;
            }
        }
        return false;
    }
}
