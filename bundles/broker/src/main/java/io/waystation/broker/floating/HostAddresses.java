package io.waystation.broker.floating;

import io.waystation.internal.route.FloatingAddress;

import java.io.IOException;

/** Changes the IP addresses of this machine. Calls block for a few seconds at most. */
interface HostAddresses {
    /**
     * Adds an IP address to this machine, or renews it. The address expires unless it is renewed
     * every second.
     */
    void hold(FloatingAddress address) throws IOException;

    /**
     * Announces an address by gratuitous ARP, so that the local network sends its traffic to this
     * machine.
     */
    void announce(FloatingAddress address) throws IOException;

    /** Removes an address that {@link #hold} has added. */
    void release(FloatingAddress address) throws IOException;
}
