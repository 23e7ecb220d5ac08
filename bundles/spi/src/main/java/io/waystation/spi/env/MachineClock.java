package io.waystation.spi.env;

/** This machine's clocks. */
enum MachineClock implements NodeClock {
    INSTANCE;

    @Override
    public long wallMs() {
        return System.currentTimeMillis();
    }

    @Override
    public long monotonicNs() {
        return System.nanoTime();
    }
}
