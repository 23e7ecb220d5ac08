package io.waystation.broker.floating;

import io.waystation.spi.route.FloatingAddress;

import java.io.IOException;

/** Changes the IP addresses of this machine. Calls block for a few seconds at most. */
interface HostAddresses {
    /** Adds an address, or renews it. It expires unless it is renewed every second. */
    void hold(FloatingAddress address) throws IOException;

    /** Makes the neighbours send the address's traffic to this machine. */
    void announce(FloatingAddress address) throws IOException;

    /** Removes an address that {@link #hold} has added. */
    void release(FloatingAddress address) throws IOException;
}
