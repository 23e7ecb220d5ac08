package io.waystation.controller.protocol;

import io.waystation.spi.env.NodeClock;
import io.waystation.spi.env.SerialExecutor;

import org.jspecify.annotations.Nullable;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;

/**
 * Lets a master's writes in flight commit before it hands over. Their clients would otherwise get
 * an unknown outcome. Thread-safe.
 */
final class WriteDrain {
    private static final long POLL_NS = TimeUnit.MILLISECONDS.toNanos(10);
    private static final long WAIT_NS_MAX = TimeUnit.MILLISECONDS.toNanos(500);

    private final SerialExecutor executor;
    private final NodeClock clock;
    private final AtomicBoolean isActive = new AtomicBoolean();
    private volatile @Nullable BooleanSupplier areInFlight;

    WriteDrain(SerialExecutor executor, NodeClock clock) {
        this.executor = executor;
        this.clock = clock;
    }

    void watch(BooleanSupplier writesInFlight) {
        areInFlight = writesInFlight;
    }

    /** Returns whether new writes must wait. */
    boolean isActive() {
        return isActive.get();
    }

    /** Runs a hand-over after the drain, unless another one is already waiting for it. */
    void before(Runnable handOver) {
        BooleanSupplier writes = areInFlight;
        if (writes == null) {
            handOver.run();
        } else if (isActive.compareAndSet(false, true)) {
            // The first poll is delayed too, for a batch that is being proposed now.
            pollLater(writes, handOver, clock.monotonicNs() + WAIT_NS_MAX);
        }
    }

    private void pollLater(BooleanSupplier writes, Runnable handOver, long deadlineNs) {
        executor.schedule(
                POLL_NS,
                () -> {
                    if (writes.getAsBoolean() && clock.monotonicNs() - deadlineNs < 0) {
                        pollLater(writes, handOver, deadlineNs);
                    } else {
                        try {
                            handOver.run();
                        } finally {
                            isActive.set(false);
                        }
                    }
                });
    }
}
