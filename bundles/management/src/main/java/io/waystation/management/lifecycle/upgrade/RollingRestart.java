package io.waystation.management.lifecycle.upgrade;

import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;
import io.waystation.spi.text.Text;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;

/**
 * Restarts nodes one at a time, and starts each restart only while the whole cluster is healthy.
 *
 * @param observer returns the current state of the cluster, or throws a {@link ManagementException}
 * @param restart requests a node's restart
 * @param stopsInSeconds returns how long a node still waits for its clients
 * @param report receives a description of each step
 * @param allowDowntime whether a restart may interrupt the service
 */
record RollingRestart(
        Supplier<RollingPlan> observer,
        Consumer<String> restart,
        ToLongFunction<String> stopsInSeconds,
        Consumer<Text> report,
        Duration pollInterval,
        Duration timeout,
        boolean allowDowntime) {
    /**
     * The number of consecutive polls that must find the cluster healthy. One is not enough,
     * because it may show the state from before a restarted replica registered.
     */
    private static final int HEALTHY_POLLS = 4;

    /**
     * Restarts the pending nodes of a plan that has just been found healthy.
     *
     * @throws ManagementException FAILED if the cluster does not recover after a node's restart, or
     *     the node reverts its settings; the remaining nodes are then not restarted
     */
    void run(RollingPlan plan) throws InterruptedException {
        run(plan.pendingNodes(), plan);
    }

    /**
     * Continues after the loss or restart of the coordinator, with the nodes that have not
     * restarted yet.
     *
     * @param nodes the nodes to restart, as they were when the run began
     * @throws ManagementException as {@link #run} does
     */
    void resume(List<NodeRelease> nodes) throws InterruptedException {
        run(
                nodes,
                await(
                        now -> Text.join(" ", now.problems()).toString(),
                        () -> false,
                        "The restart stopped, because the cluster did not recover"));
    }

    private void run(List<NodeRelease> nodes, RollingPlan healthy) throws InterruptedException {
        RollingPlan current = healthy;
        for (NodeRelease before : nodes) {
            String node = before.node();
            if (!current.node(node).hasRestartedSince(before)) {
                checkStillSafe(before, current);
                report.accept(
                        Text.of(
                                "RESTART_STEP",
                                "Restarting node {0} ({1} of {2})",
                                node,
                                nodes.indexOf(before) + 1,
                                nodes.size()));
                restart.accept(node);
                current = awaitRecovery(before);
            } else if (!problem(current, before).isEmpty()) {
                current = awaitRecovery(before);
            }
            checkSettings(before, current.node(node));
        }
    }

    /** Repeats the checks of the start, because settings and packages can change during a run. */
    private void checkStillSafe(NodeRelease before, RollingPlan now) {
        String node = before.node();
        if (!allowDowntime && now.interrupting().contains(node)) {
            throw stopped(
                    Text.of(
                            "RESTART_INTERRUPTS",
                            "restarting node {0} would now interrupt the service",
                            node));
        }
        if (!now.node(node).installed().equals(before.installed())) {
            throw stopped(
                    Text.of(
                            "RESTART_OTHER_RELEASE",
                            "another release was installed on node {0}",
                            node));
        }
    }

    private static ManagementException stopped(Text cause) {
        return Reason.FAILED.because("RESTART_STOPPED", "The restart stopped, because {0}", cause);
    }

    /** A node that cannot start with new settings starts with its old ones, and looks healthy. */
    private static void checkSettings(NodeRelease before, NodeRelease after) {
        if (before.pendingSettings().isEmpty()) {
            return;
        }
        // A restart with changed settings clears an earlier refusal.
        if (!after.refusal().isEmpty()) {
            throw stopped(
                    Text.of(
                            "RESTART_SETTINGS_REVERTED",
                            "node {0} could not start with its new settings and reverted them: {1}",
                            after.node(),
                            after.refusal()));
        }
        // A plugin's failure does not stop its node, so nothing is reverted.
        if (!before.failedPlugins().containsAll(after.failedPlugins())) {
            throw stopped(
                    Text.of(
                            "RESTART_PLUGINS_FAIL",
                            "the plugins {0} fail with the new settings of node {1}. See its log,"
                                    + " and correct them",
                            after.failedPlugins(),
                            after.node()));
        }
    }

    private RollingPlan awaitRecovery(NodeRelease before) throws InterruptedException {
        AtomicBoolean wasWaiting = new AtomicBoolean();
        return await(
                now -> problem(now, before),
                () -> {
                    boolean isWaiting = stopsInSeconds.applyAsLong(before.node()) > 0;
                    if (wasWaiting.getAndSet(isWaiting) != isWaiting) {
                        report.accept(
                                isWaiting
                                        ? Text.of(
                                                "RESTART_FORWARDING",
                                                "Node {0} is forwarding for up to 35 s, until"
                                                        + " clients have refreshed their routes",
                                                before.node())
                                        : Text.of(
                                                "RESTART_NODE_DOWN",
                                                "Node {0} is restarting",
                                                before.node()));
                    }
                    return isWaiting;
                },
                "The %s stopped at node %s, which did not recover"
                        .formatted(before.isOutdated() ? "upgrade" : "restart", before.node()));
    }

    /** Waits for a healthy cluster. The timeout starts when no node waits for its clients. */
    private RollingPlan await(
            Function<RollingPlan, String> problemOf,
            BooleanSupplier waitsForClients,
            String failure)
            throws InterruptedException {
        long startNs = System.nanoTime();
        int healthy = 0;
        String problem;
        boolean isWaiting;
        do {
            Thread.sleep(pollInterval);
            isWaiting = waitsForClients.getAsBoolean();
            if (isWaiting) {
                startNs = System.nanoTime();
            }
            try {
                RollingPlan now = observer.get();
                problem = problemOf.apply(now);
                healthy = problem.isEmpty() ? healthy + 1 : 0;
                if (healthy == HEALTHY_POLLS) {
                    return now;
                }
            } catch (ManagementException e) {
                problem = String.valueOf(e.getMessage());
                healthy = 0;
            }
        } while (isWaiting || healthy > 0 || System.nanoTime() - startNs < timeout.toNanos());
        throw Reason.FAILED.because(
                "ROLLING_TIMEOUT", "{0} within {1} s. {2}", failure, timeout.toSeconds(), problem);
    }

    private static String problem(RollingPlan now, NodeRelease before) {
        NodeRelease node = now.node(before.node());
        if (!now.problems().isEmpty()) {
            return Text.join(" ", now.problems()).toString();
        }
        if (!node.hasRestartedSince(before)) {
            return "It has not restarted.";
        }
        return node.running().equals(before.installed())
                ? ""
                : "It runs release " + node.running() + ".";
    }
}
