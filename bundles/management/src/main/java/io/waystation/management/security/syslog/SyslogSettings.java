package io.waystation.management.security.syslog;

import io.waystation.management.core.outbound.ClientTls;

import java.util.Objects;

/**
 * The syslog receiver of the cluster's audit logs, without secrets. Immutable.
 *
 * @param enabled false while forwarding is paused; it then continues where it stopped
 * @param host a host name or an IP address; empty if no receiver was ever saved
 * @param serverName the name that the receiver's certificate must have; empty for {@code host}
 * @param authorities the trusted certificates as PEM; empty for the defaults
 * @param clientCertificate the chain that the nodes present, as PEM; empty for none
 */
public record SyslogSettings(
        boolean enabled,
        String host,
        int port,
        String serverName,
        String authorities,
        String clientCertificate,
        SyslogFraming framing) {

    static final SyslogSettings NONE =
            new SyslogSettings(false, "", 6514, "", "", "", SyslogFraming.OCTET_COUNTING);

    public SyslogSettings {
        // Stored settings may lack the framing.
        framing = Objects.requireNonNullElse(framing, SyslogFraming.OCTET_COUNTING);
    }

    /** Returns the host and the port. */
    public String address() {
        return (host.contains(":") ? "[" + host + "]" : host) + ":" + port;
    }

    /** Returns a description for the audit log. */
    String summary() {
        return host.isEmpty()
                ? ""
                : "%s enabled=%s serverName=%s authorities=%s clientCertificate=%s framing=%s"
                        .formatted(
                                address(),
                                enabled,
                                serverName,
                                ClientTls.describe(authorities),
                                ClientTls.describe(clientCertificate),
                                framing);
    }
}
