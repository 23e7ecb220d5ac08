package io.waystation.management.lifecycle.upgrade;

import static io.waystation.management.core.state.JsonMappers.LENIENT;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;

/**
 * The input of a rolling restart, with which any node can continue it.
 *
 * @param nodes the nodes to restart, in order, as they were when it began
 * @param stepMs when its latest step began, in epoch milliseconds
 */
record RestartRun(
        String user,
        long timeoutSeconds,
        boolean allowDowntime,
        List<NodeRelease> nodes,
        long stepMs) {
    /** How long a node may take to stop, including its wait for clients. */
    private static final long STOP_S_MAX = 60;

    static RestartRun parse(String json) {
        try {
            return LENIENT.readValue(json, RestartRun.class);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    String toJson() {
        return LENIENT.valueToTree(this).toString();
    }

    RestartRun at(long nowMs) {
        return new RestartRun(user, timeoutSeconds, allowDowntime, nodes, nowMs);
    }

    /**
     * Returns whether the run is too old to continue. Nobody expects further restarts when a node
     * returns after hours.
     */
    boolean isExpired(long nowMs) {
        return Math.abs(nowMs - stepMs) / 1000
                > timeoutSeconds + Math.max(timeoutSeconds, STOP_S_MAX);
    }
}
