package io.waystation.wire.header;

/**
 * The Waystation-specific header fields that make requests for all topic or consumer group settings
 * conditional, so that an unchanged table is not resent. RocketMQ's brokers ignore them.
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
