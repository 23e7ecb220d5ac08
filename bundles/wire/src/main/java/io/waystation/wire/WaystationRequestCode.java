package io.waystation.wire;

/** Administrative request codes that RocketMQ does not have. Each must fit a signed int16. */
public final class WaystationRequestCode {
    /** Shows retention, releases disk space, or resumes age retention. */
    public static final int CONTROL_RETENTION = 21600;

    /** The header field that marks an offset commit as an operator's reset, which is audited. */
    public static final String RESET_FIELD = "waystationReset";

    /**
     * The header field that marks the pulls and commits of a consumer whose offsets the broker
     * keeps. They can reach a new master before the consumer's heartbeat.
     */
    public static final String CONSUMER_FIELD = "waystationConsumer";

    /** The header field that makes a message query also find an open transaction's message. */
    public static final String HALF_FIELD = "waystationHalf";

    private WaystationRequestCode() {}
}
