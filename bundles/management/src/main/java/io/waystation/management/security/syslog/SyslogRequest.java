package io.waystation.management.security.syslog;

import io.waystation.internal.tls.Pem;
import io.waystation.internal.tls.TlsIdentity;
import io.waystation.management.Default;
import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;
import io.waystation.spi.WaystationException;
import io.waystation.spi.text.Text;

import java.net.InetAddress;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

import javax.net.ssl.SNIHostName;

/**
 * An operator's input for the syslog receiver. {@link SyslogSettings} describes most fields.
 *
 * @param clientKey the unencrypted PEM key of the client certificate; empty keeps the stored key
 * @param resend whether to send all retained records again, as a new host, port or framing also
 *     does
 */
public record SyslogRequest(
        @Default("true") boolean enabled,
        String host,
        @Default("6514") int port,
        @Default("") String serverName,
        @Default("") String authorities,
        @Default("") String clientCertificate,
        @Default("") String clientKey,
        @Default("OCTET_COUNTING") SyslogFraming framing,
        @Default("false") boolean resend) {

    private static final int PEM_CHARS_MAX = 16_000;
    private static final int HOST_CHARS_MAX = 253;

    /**
     * Validates the input, and completes it from the stored receiver.
     *
     * @throws ManagementException INVALID if a field is invalid
     */
    SyslogTarget resolve(Optional<SyslogTarget> stored) {
        if (port < 1 || port > 65_535) {
            throw Reason.INVALID
                    .because("SYSLOG_PORT", "The syslog port must be between 1 and 65535")
                    .at("port");
        }
        if (!isHost(bare(host))) {
            throw Reason.INVALID
                    .because(
                            "SYSLOG_HOST",
                            "Enter the syslog host as a name or an IP address, without a scheme or"
                                    + " port")
                    .at("host");
        }
        if (!serverName.isBlank() && !isHost(bare(serverName))) {
            throw Reason.INVALID
                    .because(
                            "SYSLOG_SERVER_NAME",
                            "The name in the receiver's certificate must be a host name or an IP"
                                    + " address")
                    .at("serverName");
        }
        Optional<TlsIdentity> identity = identity(stored.map(SyslogTarget::clientKey).orElse(""));
        SyslogSettings settings =
                new SyslogSettings(
                        enabled,
                        bare(host),
                        port,
                        bare(serverName),
                        Pem.of(trusted()),
                        identity.map(each -> Pem.of(each.chain())).orElse(""),
                        framing);
        String generation =
                stored.filter(old -> old.settings().address().equalsIgnoreCase(settings.address()))
                        .filter(old -> old.settings().framing() == framing && !resend)
                        .map(SyslogTarget::generation)
                        .orElseGet(() -> UUID.randomUUID().toString());
        return new SyslogTarget(
                settings,
                generation,
                identity.map(each -> each.pem().replace(Pem.of(each.chain()), "")).orElse(""));
    }

    private List<X509Certificate> trusted() {
        try {
            return certificates(authorities);
        } catch (WaystationException | IllegalArgumentException e) {
            throw Reason.INVALID
                    .because(
                            "SYSLOG_AUTHORITIES",
                            "The receiver's CA certificates are invalid: {0}",
                            Text.of(e))
                    .at("authorities");
        }
    }

    private Optional<TlsIdentity> identity(String storedKey) {
        if (clientCertificate.isBlank() && clientKey.isBlank()) {
            return Optional.empty();
        }
        try {
            if (certificates(clientCertificate).isEmpty()) {
                throw new IllegalArgumentException("enter the certificate together with its key");
            }
            // A file with both the key and the certificate may be pasted into the first field.
            boolean hasKey = !clientKey.isBlank() || clientCertificate.contains("PRIVATE KEY-----");
            return Optional.of(
                    TlsIdentity.parse(
                            (hasKey ? bounded(clientKey) : storedKey) + "\n" + clientCertificate));
        } catch (WaystationException | IllegalArgumentException e) {
            throw Reason.INVALID
                    .because(
                            "SYSLOG_CLIENT_CERTIFICATE",
                            "The syslog client certificate is invalid: {0}",
                            Text.of(e))
                    .at("clientCertificate");
        }
    }

    private static List<X509Certificate> certificates(String pem) {
        List<X509Certificate> found = Pem.certificates(bounded(pem));
        if (found.isEmpty() && !pem.isBlank()) {
            throw new IllegalArgumentException("paste PEM text that has a BEGIN CERTIFICATE line");
        }
        return found;
    }

    private static String bounded(String pem) {
        if (pem.length() > PEM_CHARS_MAX) {
            throw new IllegalArgumentException("the PEM text has more than 16,000 characters");
        }
        return pem;
    }

    /** Removes white space, and the brackets of an IPv6 address. */
    private static String bare(String host) {
        return host.strip().replaceFirst("^\\[(.*)]$", "$1");
    }

    private static boolean isHost(String text) {
        try {
            if (text.contains(":")) {
                InetAddress _ = InetAddress.ofLiteral(text);
            } else {
                SNIHostName _ = new SNIHostName(text);
            }
            return text.length() <= HOST_CHARS_MAX && text.matches("\\p{Graph}+");
        } catch (IllegalArgumentException e) {
            return false;
        }
    }

    /** Omits the key. */
    @Override
    public String toString() {
        return host + ":" + port;
    }
}
