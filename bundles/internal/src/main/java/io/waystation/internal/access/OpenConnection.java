package io.waystation.internal.access;

import io.waystation.internal.certificate.PresentedCertificate;

import java.util.List;

/**
 * A client's connection to a node. An empty text is unknown. The rates cover the last 10 to 30
 * seconds.
 *
 * @param id unique on its node
 * @param protocol {@code remoting}, {@code jms}, {@code jms-acknowledgements} for the second socket
 *     of a JMS connection, or the name of a protocol plugin
 * @param version the client library and its version, as the client reports them
 * @param user the client user whose signature or certificate the node has verified
 * @param address the client's {@code host:port}
 * @param brokerGroup the broker group that owns the port; empty for a protocol plugin
 * @param groups the client's first {@link #GROUPS_MAX} consumer and producer groups
 */
public record OpenConnection(
        String id,
        String protocol,
        String version,
        String clientId,
        String user,
        String address,
        String zone,
        boolean tls,
        String brokerGroup,
        List<String> groups,
        long openedAtMs,
        double requestsPerSecond,
        double bytesInPerSecond,
        double bytesOutPerSecond,
        PresentedCertificate certificate) {

    public static final int GROUPS_MAX = 8;

    public OpenConnection {
        groups = List.copyOf(groups);
    }
}
