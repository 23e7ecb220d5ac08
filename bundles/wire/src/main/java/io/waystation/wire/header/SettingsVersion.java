package io.waystation.wire.header;

/**
 * The Waystation-specific header fields for fetching all topic or consumer group settings
 * conditionally. They let the broker omit a table that has not changed. RocketMQ's brokers ignore
 * them.
 */
public final class SettingsVersion {

    /**
     * The request field that holds the version of the client's cached settings, or a negative
     * number if it has none.
     */
    public static final String KNOWN = "knownVersion";

    /**
     * The response field that holds the current version of the settings. The response has no body
     * if the client already has this version.
     */
    public static final String NOW = "settingsVersion";

    private SettingsVersion() {}
}
