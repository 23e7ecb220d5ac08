package io.waystation.management.monitoring.probe;

/** What a probe has found. The names are part of the HTTP API and of the stored outages. */
public enum ProbeResult {
    /** The master has completed a write and a read. */
    AVAILABLE,
    /** There is no result yet, or no other node can probe. */
    NOT_PROBED,
    /** The address has never responded, so it may not be meant for nodes, as behind NAT. */
    NEVER_REACHED,
    /** The port responds, but does not accept the nodes' keys. */
    NOT_ACCEPTED,
    /** The replica is a slave; for a group, the route leads to no master. */
    NO_MASTER,
    /** Neither the port nor its node responds. */
    NODE_UNREACHABLE,
    /** The node runs, but connections to its port are refused or time out. */
    PORT_UNREACHABLE,
    /** The port's certificate is not trusted, has expired or does not name the host. */
    CERTIFICATE_REJECTED,
    /** The port accepts connections, but does not respond in time. */
    NO_RESPONSE,
    /** The replica refuses the write or the read. */
    REFUSED;

    /** Returns whether a group with this result does not serve its clients. */
    public boolean isOutage() {
        return compareTo(NO_MASTER) >= 0;
    }

    /** Returns whether the port has responded. */
    boolean isResponse() {
        return this == AVAILABLE || this == NOT_ACCEPTED || this == NO_MASTER || this == REFUSED;
    }

    /** Returns whether this is a fault of the port, which load does not cause. */
    boolean isPortFault() {
        return this == PORT_UNREACHABLE || this == CERTIFICATE_REJECTED;
    }
}
