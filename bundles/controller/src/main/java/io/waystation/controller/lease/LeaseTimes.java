package io.waystation.controller.lease;

import io.waystation.spi.Check;

import java.util.concurrent.TimeUnit;

/**
 * The timing of master leases, which must be the same on every node of a cluster.
 *
 * @param leaseNs the lease duration, from the time at which the confirmed heartbeat was sent
 * @param marginNs the additional time that voters wait; it must exceed the drift between two clocks
 *     during a lease
 * @param heartbeatIntervalNs the heartbeat interval
 */
public record LeaseTimes(long leaseNs, long marginNs, long heartbeatIntervalNs) {
    public static final LeaseTimes DEFAULT = ofMs(500, 50, 100);

    public LeaseTimes {
        Check.input(
                heartbeatIntervalNs > 0 && marginNs > 0 && leaseNs > 2 * heartbeatIntervalNs,
                "lease of %s ns, margin of %s ns, heartbeat interval of %s ns",
                leaseNs,
                marginNs,
                heartbeatIntervalNs);
    }

    public static LeaseTimes ofMs(long leaseMs, long marginMs, long heartbeatIntervalMs) {
        return new LeaseTimes(
                TimeUnit.MILLISECONDS.toNanos(leaseMs),
                TimeUnit.MILLISECONDS.toNanos(marginMs),
                TimeUnit.MILLISECONDS.toNanos(heartbeatIntervalMs));
    }

    /**
     * Returns how long a voter refuses elections after it has confirmed a heartbeat or has started.
     */
    public long promiseNs() {
        return leaseNs + marginNs;
    }
}
