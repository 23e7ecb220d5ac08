package io.waystation.management.lifecycle.upgrade;

import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;
import io.waystation.management.cluster.RestartCoordinator;
import io.waystation.management.core.operation.Claim;
import io.waystation.management.core.operation.Execution;
import io.waystation.management.core.operation.Job;
import io.waystation.management.core.operation.Operation;
import io.waystation.management.core.operation.OperationRunner;
import io.waystation.management.core.operation.OperationType;
import io.waystation.management.core.operation.Status;
import io.waystation.management.lifecycle.resilience.LayoutReader;
import io.waystation.management.lifecycle.upgrade.NodeRelease.Phase;
import io.waystation.management.lifecycle.upgrade.NodeRelease.Progress;
import io.waystation.management.lifecycle.upgrade.RollingPlan.Selection;
import io.waystation.spi.text.Text;

import java.time.Duration;

/** Plans and runs rolling restarts, for an upgrade or for changed settings. Thread-safe. */
record RestartJob(
        OperationRunner runner,
        NodeReleases releases,
        LayoutReader layouts,
        RestartCoordinator restarts)
        implements Job {
    private static final OperationType TYPE = OperationType.ROLLING_RESTART;
    private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);

    private interface Steps {
        void run(RollingRestart restart) throws InterruptedException;
    }

    RollingPlan plan(Selection selection) {
        RollingPlan plan = releases.plan(layouts, selection);
        return plan.progress().phase() == Phase.RUNNING
                ? plan
                : plan.withProblems(runner.ledger().conflicts(TYPE, ""));
    }

    Progress progress() {
        return runner.ledger().latest(TYPE, "").map(Progress::of).orElse(Progress.NONE);
    }

    /** Verifies that the cluster is ready, and starts restarting the nodes in the background. */
    RollingPlan start(Selection selection, boolean allowDowntime, Duration timeout, String user) {
        // The locks come first, because their holder is the likely cause of any other problem.
        runner.ledger().requireLocks(TYPE, "");
        RollingPlan plan = releases.plan(layouts, selection);
        if (!plan.problems().isEmpty()) {
            throw new ManagementException(Reason.CONFLICT, Text.join(" ", plan.problems()));
        }
        plan.checkDowntime(
                allowDowntime,
                Text.of(
                        "DOWNTIME_REMEDY",
                        ". See 'waystation cluster check' for the cause, or accept that with"
                                + " allowDowntime (--allow-downtime)."));
        RestartRun run =
                new RestartRun(user, timeout.toSeconds(), allowDowntime, plan.pendingNodes(), 0);
        return plan.with(
                Progress.of(
                        begin(
                                run,
                                execution ->
                                        execute(execution, run, restart -> restart.run(plan)))));
    }

    private Operation begin(RestartRun run, Job firstTurn) {
        try (Claim claim = runner.claim(TYPE, "", run.user(), run.toJson())) {
            return claim.proceed(firstTurn);
        }
    }

    @Override
    public Status run(Execution execution) throws InterruptedException {
        RestartRun run = RestartRun.parse(execution.input()).at(execution.operation().updatedMs());
        return execute(
                execution,
                run,
                restart -> {
                    if (run.isExpired(System.currentTimeMillis())) {
                        throw Reason.FAILED.because(
                                "RESTART_EXPIRED",
                                "The restart ended, because the coordinating node was down for too"
                                        + " long");
                    }
                    execution.report(
                            Text.of(
                                    "RESTART_RESUMING",
                                    "Waiting for the cluster after the coordinating node's"
                                            + " restart"));
                    restart.resume(run.nodes());
                });
    }

    private Status execute(Execution execution, RestartRun run, Steps steps)
            throws InterruptedException {
        steps.run(
                new RollingRestart(
                        () -> {
                            execution.check();
                            return releases.plan(layouts, Selection.ALL);
                        },
                        node -> restart(execution, node, run),
                        restarts::stopsInSeconds,
                        execution::report,
                        POLL_INTERVAL,
                        Duration.ofSeconds(run.timeoutSeconds()),
                        run.allowDowntime()));
        return Status.done(Text.of("RESTART_DONE", "All nodes have restarted"));
    }

    private void restart(Execution execution, String node, RestartRun run) {
        execution.confirm();
        restarts.restart(node, run.user());
    }
}
