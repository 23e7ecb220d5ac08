package io.waystation.controller.lease;

import io.waystation.internal.transport.NodeTransport;
import io.waystation.spi.Check;

import java.util.concurrent.TimeUnit;

/**
 * The timing of master leases. All nodes of a cluster start from the same times, to which {@code
 * cluster.failureDetectionMs} adds an <em>extension</em>.
 *
 * @param leaseNs the lease duration, from the time at which the confirmed heartbeat was sent
 * @param marginNs the additional time that voters wait; it must exceed the drift between two clocks
 *     during a lease
 * @param heartbeatIntervalNs the heartbeat interval
 */
public record LeaseTimes(long leaseNs, long marginNs, long heartbeatIntervalNs) {
    public static final LeaseTimes DEFAULT =
            ofMs(NodeTransport.DEFAULT_FAILURE_DETECTION_MS, 50, 100);

    private static final int LEASE_TO_MARGIN = 10;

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

    /** Returns the extension that a value of {@code cluster.failureDetectionMs} stands for. */
    public static long extensionNs(int failureDetectionMs) {
        return TimeUnit.MILLISECONDS.toNanos(failureDetectionMs) - DEFAULT.leaseNs;
    }

    /** Returns the times of a longer lease. The margin grows too, as clocks drift further apart. */
    public LeaseTimes extendedBy(long extensionNs) {
        return new LeaseTimes(
                leaseNs + extensionNs,
                marginNs + extensionNs / LEASE_TO_MARGIN,
                heartbeatIntervalNs);
    }

    /**
     * Returns how long a voter refuses elections after it has confirmed a heartbeat or has started.
     */
    public long promiseNs() {
        return leaseNs + marginNs;
    }
}
