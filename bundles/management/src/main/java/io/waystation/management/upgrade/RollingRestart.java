package io.waystation.management.upgrade;

import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;

import java.time.Duration;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Restarts nodes one at a time, and starts each restart only while the whole cluster is healthy.
 * Progress is not persisted: a repeated run continues with the nodes that still run the old
 * release.
 *
 * @param observer returns the current state of the rolling upgrade, or throws a {@link
 *     ManagementException}
 * @param restart requests a node's restart
 * @param report receives a description of each step
 */
record RollingRestart(
        Supplier<RollingPlan> observer,
        Consumer<String> restart,
        Consumer<String> report,
        Duration pollInterval,
        Duration timeout) {
    /**
     * The number of consecutive polls that must find the cluster healthy. One is not enough,
     * because it may show the state from before a restarted replica registered.
     */
    private static final int HEALTHY_POLLS = 4;

    /**
     * Restarts the plan's pending nodes in order.
     *
     * @throws ManagementException FAILED if the cluster does not recover after a node's restart;
     *     the remaining nodes are then not restarted
     */
    void run(RollingPlan plan) throws InterruptedException {
        RollingPlan current = plan;
        for (String node : plan.pending()) {
            report.accept(
                    "Restarting node %s (%d of %d)"
                            .formatted(
                                    node, plan.pending().indexOf(node) + 1, plan.pending().size()));
            restart.accept(node);
            current = awaitRecovery(current.node(node));
        }
    }

    private RollingPlan awaitRecovery(NodeRelease before) throws InterruptedException {
        long startNs = System.nanoTime();
        int healthy = 0;
        String problem;
        do {
            Thread.sleep(pollInterval);
            try {
                RollingPlan now = observer.get();
                problem = problem(now, before);
                healthy = problem.isEmpty() ? healthy + 1 : 0;
                if (healthy == HEALTHY_POLLS) {
                    return now;
                }
            } catch (ManagementException e) {
                problem = String.valueOf(e.getMessage());
                healthy = 0;
            }
        } while (healthy > 0 || System.nanoTime() - startNs < timeout.toNanos());
        throw new ManagementException(
                Reason.FAILED,
                "The upgrade stopped at node %s, which did not recover within %d s. %s"
                        .formatted(before.node(), timeout.toSeconds(), problem));
    }

    private static String problem(RollingPlan now, NodeRelease before) {
        NodeRelease node = now.node(before.node());
        if (!now.problems().isEmpty()) {
            return String.join(" ", now.problems());
        }
        if (node.startedMs() == before.startedMs()) {
            return "It has not restarted.";
        }
        return node.running().equals(before.installed())
                ? ""
                : "It runs release " + node.running() + ".";
    }
}
