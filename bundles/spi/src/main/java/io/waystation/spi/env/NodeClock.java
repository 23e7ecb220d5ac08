package io.waystation.spi.env;

import org.osgi.annotation.versioning.ProviderType;

/**
 * The source of time. Broker, replication and controller logic must use no other clock.
 * Thread-safe.
 */
@ProviderType
public interface NodeClock {

    /** Returns a clock that reads this machine's wall-clock and monotonic time. */
    static NodeClock machine() {
        return MachineClock.INSTANCE;
    }

    /**
     * Returns the wall-clock time in milliseconds since 1970, which may jump forwards or backwards.
     */
    long wallMs();

    /**
     * Returns monotonic time in nanoseconds; only differences are meaningful. It does not advance
     * while the machine is suspended.
     */
    long monotonicNs();
}
