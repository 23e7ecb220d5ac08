package io.waystation.replication.masterslave;

import io.waystation.spi.env.SerialExecutor;
import io.waystation.spi.env.SerialExecutor.Scheduled;

import org.jspecify.annotations.Nullable;

import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * Runs a replica's periodic work every 50 ms, or once a second after a second of idleness. Confined
 * to the group's executor.
 */
final class Ticker {

    private static final long TICK_NS = TimeUnit.MILLISECONDS.toNanos(50);
    private static final long QUIET_TICK_NS = TimeUnit.SECONDS.toNanos(1);
    private static final int IDLE_TICKS_UNTIL_QUIET = 20;

    private final SerialExecutor executor;
    private final Runnable work;
    private final BooleanSupplier isIdle;
    private @Nullable Scheduled next;
    private int idleTicks;

    Ticker(SerialExecutor executor, Runnable work, BooleanSupplier isIdle) {
        this.executor = executor;
        this.work = work;
        this.isIdle = isIdle;
    }

    void start() {
        next = executor.schedule(isQuiet() ? QUIET_TICK_NS : TICK_NS, this::tick);
    }

    /** Returns to the short interval unless the replica is still idle. Call it after each event. */
    void onEvent() {
        if (idleTicks == 0 || isIdle.getAsBoolean()) {
            return;
        }
        if (isQuiet()) {
            stop();
            start();
        }
        idleTicks = 0;
    }

    void stop() {
        idleTicks = 0;
        if (next != null) {
            next.cancel();
        }
    }

    private boolean isQuiet() {
        return idleTicks == IDLE_TICKS_UNTIL_QUIET;
    }

    private void tick() {
        idleTicks = isIdle.getAsBoolean() ? Math.min(idleTicks + 1, IDLE_TICKS_UNTIL_QUIET) : 0;
        start();
        work.run();
    }
}
