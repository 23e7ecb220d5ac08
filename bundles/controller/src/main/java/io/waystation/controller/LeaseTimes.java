package io.waystation.controller;

import io.waystation.spi.Check;

import java.util.concurrent.TimeUnit;

/**
 * How long a lease runs; the same on every node of a cluster.
 *
 * @param leaseNs from the time that the confirmed beat was sent
 * @param marginNs that voters wait longer than that: more than two clocks can drift apart meanwhile
 * @param beatNs between two beats
 */
public record LeaseTimes(long leaseNs, long marginNs, long beatNs) {
    public static final LeaseTimes DEFAULT = ofMs(500, 50, 100);

    public LeaseTimes {
        Check.input(
                beatNs > 0 && marginNs > 0 && leaseNs > 2 * beatNs,
                "lease of %s ns, margin of %s ns, heartbeat interval of %s ns",
                leaseNs,
                marginNs,
                beatNs);
    }

    public static LeaseTimes ofMs(long leaseMs, long marginMs, long beatMs) {
        return new LeaseTimes(
                TimeUnit.MILLISECONDS.toNanos(leaseMs),
                TimeUnit.MILLISECONDS.toNanos(marginMs),
                TimeUnit.MILLISECONDS.toNanos(beatMs));
    }

    /** How long a voter supports no election after a beat, or after its own start. */
    public long promiseNs() {
        return leaseNs + marginNs;
    }
}
