package io.waystation.management.core.outbound;

import io.waystation.internal.tls.Pem;
import io.waystation.internal.tls.TlsContexts;
import io.waystation.internal.tls.TlsIdentity;
import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;
import io.waystation.spi.WaystationException;
import io.waystation.spi.text.Text;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertPathBuilderException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;

/** Creates the TLS contexts of all connections to outside services. Stateless. */
public final class ClientTls {
    private ClientTls() {}

    /**
     * Reads the CA certificates that an operator has entered.
     *
     * @throws ManagementException INVALID if the text holds no readable certificate
     */
    public static List<X509Certificate> authorities(String pem) {
        try {
            return Optional.of(Pem.certificates(pem))
                    .filter(found -> !found.isEmpty())
                    .orElseThrow(ClientTls::unreadable);
        } catch (WaystationException e) {
            throw unreadable().causedBy(e);
        }
    }

    private static ManagementException unreadable() {
        return Reason.INVALID
                .because(
                        "CA_CERTIFICATE_UNREADABLE",
                        "The CA certificate cannot be read; give it in PEM format, from BEGIN"
                                + " CERTIFICATE to END CERTIFICATE")
                .at("caCertificate");
    }

    /** Returns the subject and serial number of each certificate, for the audit log. */
    public static List<String> describe(String pem) {
        return Pem.certificates(pem).stream()
                .map(each ->
                        each.getSubjectX500Principal() + " #" + each.getSerialNumber().toString(16))
                .toList();
    }

    /**
     * Returns a context that trusts only the given CAs. Its user must enable the host name check.
     */
    public static SSLContext trusting(
            List<X509Certificate> authorities, Optional<TlsIdentity> identity) {
        try {
            KeyStore anchors = KeyStore.getInstance(KeyStore.getDefaultType());
            anchors.load(null, null);
            for (X509Certificate authority : authorities) {
                anchors.setCertificateEntry("ca-" + anchors.size(), authority);
            }
            return TlsContexts.create(() -> identity, trustManager(anchors));
        } catch (GeneralSecurityException | IOException e) {
            throw unavailable(e);
        }
    }

    /** Like {@link #trusting}, but the Java runtime's CAs are trusted too. */
    static SSLContext alsoTrusting(
            List<X509Certificate> authorities, Optional<TlsIdentity> identity) {
        try {
            if (authorities.isEmpty() && identity.isEmpty()) {
                return SSLContext.getDefault();
            }
            return trusting(
                    Stream.concat(
                                    authorities.stream(),
                                    Stream.of(trustManager(null).getAcceptedIssuers()))
                            .toList(),
                    identity);
        } catch (GeneralSecurityException e) {
            throw unavailable(e);
        }
    }

    private static X509TrustManager trustManager(@Nullable KeyStore anchors)
            throws GeneralSecurityException {
        TrustManagerFactory factory = TrustManagerFactory.getInstance("PKIX");
        factory.init(anchors);
        return (X509TrustManager) factory.getTrustManagers()[0];
    }

    private static ManagementException unavailable(Exception cause) {
        return Reason.FAILED
                .because(
                        "OUTBOUND_TLS_UNAVAILABLE",
                        "Cannot load the trusted certificates; check the Java runtime's trust store"
                                + " ({0})",
                        cause)
                .causedBy(cause);
    }

    /**
     * Returns why a server's certificate was refused, or empty if the failure has another cause.
     */
    public static Optional<Text> refusal(Throwable failure) {
        List<Throwable> causes = new ArrayList<>();
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            causes.add(cause);
        }
        if (causes.stream().noneMatch(CertificateException.class::isInstance)) {
            return Optional.empty();
        }
        return Optional.of(
                switch (causes.getLast()) {
                    case CertPathBuilderException _ ->
                            Text.of(
                                    "OUTBOUND_CA_UNKNOWN",
                                    "no trusted CA has issued the certificate; add its CA to the"
                                        + " service's own CA certificates or, if it has none, under"
                                        + " Settings > Outbound connections");
                    case CertificateExpiredException _ ->
                            Text.of("OUTBOUND_CERTIFICATE_EXPIRED", "the certificate has expired");
                    case Throwable other -> Text.of(other);
                });
    }
}
