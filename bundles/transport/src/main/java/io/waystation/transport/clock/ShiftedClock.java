package io.waystation.transport.clock;

import io.waystation.spi.env.NodeClock;

/**
 * A clock whose wall time is shifted by a fixed amount, to simulate clock skew without changing the
 * machine's clock. Thread-safe.
 */
public record ShiftedClock(NodeClock base, long offsetMs) implements NodeClock {
    @Override
    public long wallMs() {
        return base.wallMs() + offsetMs;
    }

    @Override
    public long monotonicNs() {
        return base.monotonicNs();
    }
}
