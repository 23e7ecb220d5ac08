package io.waystation.spi.mastership;

/** Why a running master does not serve its clients. */
public enum MasterFault {
    /** Its fsyncs take much longer than those of another replica. */
    SLOW_DISK,

    /** Other nodes cannot connect to its client port. */
    PORT_UNREACHABLE
}
