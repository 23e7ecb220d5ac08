package io.waystation.interop;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Compares the results of a test scenario on RocketMQ and on Waystation, tolerating the RocketMQ
 * bugs that {@code docs/compatibility.md} lists.
 */
final class KnownDifferences {
    private static final Pattern DELIVERY = Pattern.compile("(.*) retries=(\\d+).*");

    private KnownDifferences() {}

    /**
     * Returns whether RocketMQ's transcript ends with an offset reset that did not take effect.
     * RocketMQ can lose a reset after a consumer restart.
     */
    static boolean endsInLostReset(Scenario scenario, List<String> reference) {
        return !scenario.isPop() && reference.getLast().startsWith("incomplete: RESET_");
    }

    static void assertNoOthers(Scenario scenario, List<String> reference, List<String> own) {
        int end = Math.max(reference.size(), own.size());
        if (endsInLostReset(scenario, reference)) {
            end = reference.lastIndexOf(reference.getLast().substring("incomplete: ".length()));
        }
        boolean mayInheritRetries = false;
        for (int i = 0; i < end; i++) {
            String expected = i < reference.size() ? reference.get(i) : "";
            String actual = i < own.size() ? own.get(i) : "";
            // RocketMQ keeps the retry counts of ordered POP when a topic is deleted, so it may
            // report more retries after the topic is recreated.
            mayInheritRetries |=
                    scenario.kind() == Scenario.Kind.ORDERED_POP && expected.equals("RECREATE");
            if (!mayInheritRetries || !hasMoreRetries(expected, actual)) {
                assertEquals(expected, actual, "seed " + scenario.seed() + ", line " + (i + 1));
            }
        }
    }

    private static boolean hasMoreRetries(String reference, String own) {
        Matcher theirs = DELIVERY.matcher(reference);
        Matcher ours = DELIVERY.matcher(own);
        return theirs.matches()
                && ours.matches()
                && theirs.group(1).equals(ours.group(1))
                && Integer.parseInt(theirs.group(2)) > Integer.parseInt(ours.group(2));
    }
}
