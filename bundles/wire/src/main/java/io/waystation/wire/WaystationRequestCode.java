package io.waystation.wire;

/** Administrative request codes that RocketMQ does not have. Each must fit a signed int16. */
public final class WaystationRequestCode {
    /** Shows retention, releases disk space, or resumes age retention. */
    public static final int CONTROL_RETENTION = 21600;

    private WaystationRequestCode() {}
}
