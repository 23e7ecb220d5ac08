package io.waystation.spi.env;

import org.osgi.annotation.versioning.ProviderType;

/** The only clock of broker, replication and controller logic. Thread-safe. */
@ProviderType
public interface NodeClock {

    /** Returns the machine's clocks. */
    static NodeClock machine() {
        return ThreadEnvironment.MACHINE_CLOCK;
    }

    /** Wall time in milliseconds since 1970; may jump either way. */
    long wallMs();

    /**
     * Monotonic time in nanoseconds; only differences have a meaning. Does not run while the
     * machine is suspended.
     */
    long monotonicNs();
}
