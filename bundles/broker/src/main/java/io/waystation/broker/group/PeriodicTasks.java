package io.waystation.broker.group;

import io.waystation.broker.group.health.DiskGuard;
import io.waystation.broker.group.lifecycle.ReplicaLifecycle;
import io.waystation.broker.group.pending.PendingWriter;
import io.waystation.broker.group.pop.PopService;
import io.waystation.broker.group.retention.RetentionWriter;
import io.waystation.broker.group.site.SiteGate;
import io.waystation.spi.env.SerialExecutor;

import java.util.concurrent.TimeUnit;

/** Runs a group's once-a-second work on its executor, until the group stops. */
final class PeriodicTasks {
    private static final long TICK_NS = TimeUnit.SECONDS.toNanos(1);
    private static final int TICKS_PER_RETENTION = 10;

    private final SerialExecutor executor;
    private final ReplicaLifecycle lifecycle;
    private final CommandQueue commands;
    private final Parts parts;
    private int ticks;

    /** The parts of the group that have periodic work. */
    record Parts(
            SiteGate site,
            PopService pops,
            DiskGuard disk,
            RetentionWriter retention,
            PendingWriter pending) {}

    PeriodicTasks(
            SerialExecutor executor,
            ReplicaLifecycle lifecycle,
            CommandQueue commands,
            Parts parts) {
        this.executor = executor;
        this.lifecycle = lifecycle;
        this.commands = commands;
        this.parts = parts;
    }

    void start() {
        executor.schedule(TICK_NS, this::tick);
    }

    private void tick() {
        if (lifecycle.isStopped()) {
            return;
        }
        try {
            runPeriodicTasks();
        } finally {
            // Always reschedule, so that one failing task does not stop timers and retention.
            executor.schedule(TICK_NS, this::tick);
        }
    }

    private void runPeriodicTasks() {
        lifecycle.poll();
        parts.site.update();
        parts.site.checkProgress();
        lifecycle.applyDecision();
        parts.pops.tick();
        parts.disk.poll();
        ticks++;
        if (ticks % TICKS_PER_RETENTION == 0 || parts.retention.isUrgent()) {
            commands.run(parts.retention::check, refusal -> {});
        }
        parts.pending.tick();
    }
}
