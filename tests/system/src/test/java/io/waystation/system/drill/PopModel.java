package io.waystation.system.drill;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;

/**
 * Tracks the POP state of each message and reports illegal deliveries. A delivery is illegal if the
 * message was already acknowledged, its invisible time has not expired, its attempt number has not
 * increased, or it exceeds the attempt limit. Thread-safe.
 */
final class PopModel {
    private final int attemptsMax;
    private final Map<String, State> states = new HashMap<>();
    private final Queue<String> violations = new ConcurrentLinkedQueue<>();

    /**
     * The last known state of a message.
     *
     * @param isCertain false if a request for the message got no response, so it may or may not
     *     have taken effect
     */
    private record State(
            int attempt, long invisibleUntilMs, boolean isSettled, boolean isCertain) {}

    PopModel(int attemptsMax) {
        this.attemptsMax = attemptsMax;
    }

    /** Records a delivery and checks it against the message's previous state. */
    synchronized void popped(String key, int attempt, long popTimeMs, long invisibleUntilMs) {
        State before = states.put(key, new State(attempt, invisibleUntilMs, false, true));
        if (attempt > attemptsMax) {
            violations.add("attempt " + attempt + " of " + attemptsMax + ": " + key);
        }
        if (before == null || !before.isCertain) {
            return;
        }
        if (before.isSettled) {
            violations.add("acknowledged, and came again: " + key);
        } else if (popTimeMs < before.invisibleUntilMs) {
            violations.add((before.invisibleUntilMs - popTimeMs) + " ms before its time: " + key);
        } else if (attempt <= before.attempt) {
            violations.add("came again as attempt " + attempt + ": " + key);
        }
    }

    synchronized void settled(String key) {
        states.computeIfPresent(key, (k, it) -> new State(it.attempt, 0, true, true));
    }

    /** Records a change of the message's invisible time. */
    synchronized void invisible(String key, long untilMs) {
        states.computeIfPresent(key, (k, it) -> new State(it.attempt, untilMs, false, true));
    }

    /** Records that a request for the message got no response. */
    synchronized void uncertain(String key) {
        states.computeIfPresent(key, (k, it) -> new State(it.attempt, 0, it.isSettled, false));
    }

    /**
     * Records that the broker rejected the message's receipt, which is legal only after the
     * invisible time has expired.
     */
    synchronized void refused(String key, long nowMs) {
        State state = states.get(key);
        if (state != null && state.isCertain && nowMs < state.invisibleUntilMs) {
            violations.add(
                    "receipt refused "
                            + (state.invisibleUntilMs - nowMs)
                            + " ms before its end: "
                            + key);
        }
    }

    /**
     * Returns the subset of the given message keys that were never delivered or are known to be
     * unacknowledged.
     */
    synchronized Set<String> open(Set<String> keys) {
        Set<String> open = new HashSet<>();
        for (String key : keys) {
            State state = states.get(key);
            if (state == null || (!state.isSettled && state.isCertain)) {
                open.add(key);
            }
        }
        return open;
    }

    List<String> violations() {
        return List.copyOf(violations);
    }
}
