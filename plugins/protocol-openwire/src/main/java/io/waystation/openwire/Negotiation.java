package io.waystation.openwire;

import io.waystation.openwire.codec.Codec;
import io.waystation.openwire.codec.Primitives;

import org.apache.activemq.command.WireFormatInfo;
import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.BufferUnderflowException;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;

/**
 * What a client's {@link WireFormatInfo} and the node's own agree on.
 *
 * @param inactivityMs the silence after which either side gives the other up; 0 for never
 */
record Negotiation(int version, long inactivityMs, long frameBytesMax, String client) {
    private static final long INACTIVITY_MS = 30_000;

    private static final Pattern REPORTS_RECOVERIES =
            Pattern.compile("ActiveMQ (5\\.(17\\.[3-9]|1[89]\\.)|[6-9]\\.|[1-9][0-9]\\.).*");

    /**
     * Returns whether the client reports every recovery. Before 5.17.3, the Java client omits one
     * whose last message was delivered for the first time, and so may other clients.
     */
    boolean reportsRecoveries() {
        return REPORTS_RECOVERIES.matcher(client).matches();
    }

    /** Returns the node's offer. A feature is used only if both sides offer it. */
    static WireFormatInfo offer() throws IOException {
        WireFormatInfo info = new WireFormatInfo();
        info.setVersion(Codec.VERSION_MAX);
        info.setCacheEnabled(false);
        info.setTightEncodingEnabled(false);
        info.setStackTraceEnabled(false);
        info.setSizePrefixDisabled(false);
        info.setTcpNoDelayEnabled(true);
        info.setMaxInactivityDuration(INACTIVITY_MS);
        info.setMaxInactivityDurationInitalDelay(10_000);
        info.setMaxFrameSize(Codec.FRAME_BYTES_MAX);
        info.setProviderName("Waystation");
        return info;
    }

    /** Throws an {@link IOException} if the client's offer is malformed or too old. */
    static Negotiation with(WireFormatInfo info) throws IOException {
        if (!info.isValid() || info.getVersion() < Codec.VERSION_MIN) {
            throw new IOException(
                    "OpenWire version "
                            + info.getVersion()
                            + " is not supported; the oldest is "
                            + Codec.VERSION_MIN);
        }
        Map<String, @Nullable Object> properties;
        try {
            properties = Primitives.map(Primitives.bufferOf(info.getMarshalledProperties()));
        } catch (IllegalArgumentException | BufferUnderflowException e) {
            throw new IOException("the properties of the wire format are malformed", e);
        }
        long inactivityMs =
                properties.get("MaxInactivityDuration") instanceof Long ms
                        ? Math.clamp(ms, 0, INACTIVITY_MS)
                        : 0;
        long frameBytesMax =
                properties.get("MaxFrameSize") instanceof Long bytes && bytes > 0
                        ? bytes
                        : Long.MAX_VALUE;
        int version = Math.min(info.getVersion(), Codec.VERSION_MAX);
        String client =
                properties.get("ProviderVersion") instanceof String release
                        ? Objects.requireNonNullElse(properties.get("ProviderName"), "ActiveMQ")
                                + " "
                                + release
                        : "OpenWire " + version;
        return new Negotiation(version, inactivityMs, frameBytesMax, client);
    }
}
