package io.waystation.wire.header;

/**
 * The Waystation-specific header fields for fetching all topic or consumer group settings
 * conditionally. They let the broker omit a table that has not changed. RocketMQ's brokers ignore
 * them.
 */
public final class SettingsVersion {

    /**
     * The request field with the version that the client has, or a negative number if it has none.
     */
    public static final String KNOWN = "knownVersion";

    /**
     * The response field with the current version. The response has no body if the client's version
     * is current.
     */
    public static final String NOW = "settingsVersion";

    private SettingsVersion() {}
}
