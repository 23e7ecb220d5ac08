package io.waystation.management.lifecycle.upgrade;

import io.waystation.management.core.operation.Operation;
import io.waystation.spi.text.Text;

import java.util.List;
import java.util.Map;

/**
 * The release that a node runs and the one that it would run after a restart.
 *
 * @param running the running release; empty if the node does not respond
 * @param startedMs the start time of the node's process, in epoch milliseconds; 0 if unknown
 * @param routes the master of each group according to the node's name server; empty if the node
 *     runs no name server
 * @param progress the state of the latest rolling restart that this node knows
 * @param instance changes with each start of the node
 * @param pendingSettings the keys whose saved value awaits a restart
 * @param startProblem why the node would not start again; empty if no reason is known
 * @param refusal why the node failed to start with its last change of settings and reverted it
 * @param pendingQuorum the saved values of {@code minInSync} and {@code belowMinimum}, if they
 *     await a restart
 * @param failedPlugins the plugins and protocols that have failed to start
 */
public record NodeRelease(
        String node,
        String running,
        String installed,
        long startedMs,
        Map<String, String> routes,
        Progress progress,
        String instance,
        List<String> pendingSettings,
        String startProblem,
        String refusal,
        Map<String, String> pendingQuorum,
        List<String> failedPlugins) {

    /** The phase of a rolling upgrade. */
    public enum Phase {
        IDLE,
        RUNNING,
        FAILED
    }

    /**
     * The state of a rolling upgrade.
     *
     * @param message the current step or the reason for the failure
     * @param timeMs when it changed, in milliseconds since the epoch
     */
    public record Progress(Phase phase, Text message, long timeMs) {
        static final Progress NONE = new Progress(Phase.IDLE, Text.EMPTY, 0);

        static Progress of(Operation restart) {
            Phase phase =
                    switch (restart.state()) {
                        case RUNNING -> Phase.RUNNING;
                        case DONE -> Phase.IDLE;
                        case FAILED, CANCELLED -> Phase.FAILED;
                    };
            return new Progress(phase, restart.step(), restart.updatedMs());
        }
    }

    static NodeRelease unknown(String node) {
        return new NodeRelease(
                node,
                "",
                "",
                0,
                Map.of(),
                Progress.NONE,
                "",
                List.of(),
                "",
                "",
                Map.of(),
                List.of());
    }

    boolean isOutdated() {
        return !running.equals(installed);
    }

    boolean hasRestartedSince(NodeRelease before) {
        return startedMs != before.startedMs || !instance.equals(before.instance);
    }
}
