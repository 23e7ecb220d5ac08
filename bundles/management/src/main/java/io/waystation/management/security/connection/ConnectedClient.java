package io.waystation.management.security.connection;

import io.waystation.internal.access.ClientAccess;
import io.waystation.internal.access.OpenConnection;

import java.util.List;
import java.util.Locale;

/**
 * A client's connection to a node. {@link OpenConnection} describes the other fields.
 *
 * @param node the node that has accepted the connection
 * @param certificate "client", "node", "none", or "unknown" if the client was not asked for one
 */
public record ConnectedClient(
        String node,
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
        String certificate,
        String certificateSubject) {

    /** The filter word that finds the connections without a known certificate. */
    public static final String NO_CERTIFICATE = "no-certificate";

    static ConnectedClient of(String node, OpenConnection open) {
        return new ConnectedClient(
                node,
                open.id(),
                open.protocol(),
                open.version(),
                open.clientId(),
                open.user(),
                open.address(),
                open.zone(),
                open.tls(),
                open.brokerGroup(),
                open.groups(),
                open.openedAtMs(),
                rounded(open.requestsPerSecond()),
                rounded(open.bytesInPerSecond()),
                rounded(open.bytesOutPerSecond()),
                open.certificate().kind().name().toLowerCase(Locale.ROOT),
                open.certificate().subject());
    }

    private static double rounded(double rate) {
        return Math.round(rate * 100) / 100.0;
    }

    /** Nodes do not count, because they present their certificate when they reconnect. */
    private boolean lacksCertificate() {
        return ("none".equals(certificate) || "unknown".equals(certificate))
                && !user.equals(ClientAccess.NODE_USER);
    }

    /** Returns the texts that a filter searches, in lower case. */
    String searchText() {
        return String.join(
                        " ",
                        node,
                        id,
                        protocol,
                        version,
                        clientId,
                        user,
                        address,
                        zone,
                        tls ? "tls" : "plaintext",
                        lacksCertificate() ? NO_CERTIFICATE : certificateSubject,
                        brokerGroup,
                        String.join(" ", groups))
                .toLowerCase(Locale.ROOT);
    }
}
