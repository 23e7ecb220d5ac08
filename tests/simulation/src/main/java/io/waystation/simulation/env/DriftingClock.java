package io.waystation.simulation.env;

import io.waystation.spi.env.NodeClock;

/**
 * The clocks of a simulated machine. The monotonic clock drifts and stops during a suspension, and
 * the wall clock can jump.
 */
public final class DriftingClock implements NodeClock {
    private static final long START_MS = 1_700_000_000_000L;
    private static final long NS_PER_MS = 1_000_000;
    private static final double PPM = 1e-6;

    private final EventLoop loop;
    private final double speed;
    private final long offsetNs;
    private long wallOffsetMs;
    private long suspendedNs;

    /**
     * Creates the clocks.
     *
     * @param driftPpm the drift in microseconds gained per second
     * @param offsetNs the initial value of the monotonic and boot clocks
     */
    public DriftingClock(EventLoop loop, int driftPpm, long offsetNs) {
        this.loop = loop;
        this.speed = 1 + driftPpm * PPM;
        this.offsetNs = offsetNs;
    }

    @Override
    public long wallMs() {
        return START_MS + wallOffsetMs + loop.nowNs() / NS_PER_MS;
    }

    @Override
    public long monotonicNs() {
        return bootNs() - suspendedNs;
    }

    /**
     * Returns the boot clock, which is like the monotonic clock but keeps running while the machine
     * is suspended.
     */
    public long bootNs() {
        return offsetNs + (long) (loop.nowNs() * speed);
    }

    /** Moves the wall clock forward, or backward if {@code ms} is negative. */
    public void jump(long ms) {
        wallOffsetMs += ms;
    }

    /**
     * Records a completed suspension of the machine, during which the monotonic clock was stopped.
     */
    public void suspended(long ns) {
        suspendedNs += ns;
    }
}
