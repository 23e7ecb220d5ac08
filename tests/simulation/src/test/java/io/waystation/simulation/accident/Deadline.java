package io.waystation.simulation.accident;

import io.waystation.simulation.embedded.NodeApi;

import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.locks.LockSupport;

/** A deadline on the {@link System#nanoTime} clock. */
record Deadline(long atNs) {
    /**
     * How long a test waits for an expected condition before it fails. Only a failing run waits
     * this long.
     */
    static final Duration LIMIT = Duration.ofSeconds(Long.getLong("waystation.waitS", 180));

    private static final Duration POLL = Duration.ofMillis(200);

    static Deadline after(Duration duration) {
        return new Deadline(System.nanoTime() + duration.toNanos());
    }

    boolean hasPassed() {
        return System.nanoTime() - atNs > 0;
    }

    /**
     * Polls read-only assertions until they hold, and fails with the last violation at the {@link
     * #LIMIT}.
     */
    static void eventually(Runnable assertions) {
        Deadline deadline = after(LIMIT);
        while (true) {
            try {
                assertions.run();
                return;
            } catch (AssertionError | NodeApi.Refused violation) {
                if (deadline.hasPassed()) {
                    throw violation;
                }
                LockSupport.parkNanos(POLL.toNanos());
            }
        }
    }

    /** Polls a condition and returns whether it was met before the deadline. */
    boolean await(Callable<Boolean> condition) throws Exception {
        while (!condition.call()) {
            if (hasPassed()) {
                return false;
            }
            LockSupport.parkNanos(POLL.toNanos());
        }
        return true;
    }
}
