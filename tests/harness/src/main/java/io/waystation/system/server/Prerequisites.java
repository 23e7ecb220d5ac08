package io.waystation.system.server;

import org.opentest4j.TestAbortedException;

/** Checks for the programs and privileges that a test needs. Thread-safe. */
public final class Prerequisites {
    private Prerequisites() {}

    /**
     * Skips the test if a prerequisite is missing, or fails it when {@code CI=true}.
     *
     * @param problem what is missing, and how to install it
     */
    public static void require(boolean isPresent, String problem) {
        if (isPresent) {
            return;
        }
        if (Boolean.parseBoolean(System.getenv("CI"))) {
            throw new AssertionError("CI must run this test: " + problem);
        }
        throw new TestAbortedException(problem);
    }
}
