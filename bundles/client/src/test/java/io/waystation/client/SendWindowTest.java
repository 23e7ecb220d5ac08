package io.waystation.client;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

class SendWindowTest {

    private static final long MS = 1_000_000;

    private final SendWindow window = SendWindow.growing(4, 16, 2_000);

    @Test
    void growsForFullBatchesWhileResponsesArePrompt() {
        finishAtLimit(window, 100, 30);
        assertEquals(16, window.limit(true));
        assertEquals(4, window.limit(false));

        finishAtLimit(window, 1, 251);
        assertEquals(8, window.limit(true));
        finishAtLimit(window, 100, 251);
        assertEquals(4, window.limit(true));
    }

    @Test
    void lightTrafficProvesNothingAboutTheNetwork() {
        window.finished(3, true, MS);
        window.finished(4, false, MS);
        assertEquals(4, window.limit(true));
    }

    @Test
    void anOrderedLaneNeverHasTwoRequestsInFlight() {
        SendWindow ordered = SendWindow.fixed(1);
        finishAtLimit(ordered, 100, 0);
        assertEquals(1, ordered.limit(true));
    }

    private static void finishAtLimit(SendWindow window, int requests, long elapsedMs) {
        for (int i = 0; i < requests; i++) {
            window.finished(window.limit(true), true, elapsedMs * MS);
        }
    }
}
