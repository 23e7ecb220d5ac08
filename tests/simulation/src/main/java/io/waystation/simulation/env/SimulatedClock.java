package io.waystation.simulation.env;

import io.waystation.spi.env.NodeClock;

/** A clock that follows the event loop's virtual time and whose wall clock can jump. */
public final class SimulatedClock implements NodeClock {
    private static final long START_MS = 1_700_000_000_000L;
    private static final long NS_PER_MS = 1_000_000;

    private final EventLoop loop;
    private long wallOffsetMs;

    public SimulatedClock(EventLoop loop) {
        this.loop = loop;
    }

    @Override
    public long wallMs() {
        return START_MS + wallOffsetMs + loop.nowNs() / NS_PER_MS;
    }

    @Override
    public long monotonicNs() {
        return loop.nowNs();
    }

    /** Moves the wall clock forward, or backward if {@code ms} is negative. */
    public void jump(long ms) {
        wallOffsetMs += ms;
    }
}
