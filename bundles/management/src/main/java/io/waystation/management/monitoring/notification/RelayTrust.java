package io.waystation.management.monitoring.notification;

import io.waystation.internal.tls.TlsContexts;
import io.waystation.internal.tls.TlsFiles;
import io.waystation.management.core.outbound.ClientTls;
import io.waystation.management.core.state.Sha256;
import io.waystation.spi.WaystationException;
import io.waystation.spi.settings.SettingText;
import io.waystation.spi.text.InvalidValueException;
import io.waystation.spi.text.Text;

import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.Optional;

import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.X509TrustManager;

/**
 * The TLS trust configuration for a mail relay whose certificate is not signed by a public
 * authority. Thread-safe.
 *
 * @param checksHostName whether the host name is verified; false for a pinned certificate, which
 *     already identifies the relay
 */
public record RelayTrust(SSLSocketFactory sockets, boolean checksHostName) {
    /**
     * Creates the trust configuration for a mail relay from a certificate fingerprint or a PEM
     * file.
     *
     * @param setting the SHA-256 fingerprint of the relay's certificate, or the absolute path of a
     *     PEM file with trusted certificates
     * @throws IllegalArgumentException if the text is neither, or the file cannot be read
     */
    public static RelayTrust of(String setting) {
        String text = SettingText.unquote(setting);
        boolean isFile = text.startsWith("/");
        try {
            SSLContext context =
                    isFile
                            ? ClientTls.trusting(
                                    TlsFiles.readCertificates(
                                            "Cannot read certificates from", Path.of(text)),
                                    Optional.empty())
                            : TlsContexts.create(Optional::empty, Pin.of(text));
            return new RelayTrust(context.getSocketFactory(), isFile);
        } catch (WaystationException e) {
            throw new InvalidValueException(e.text(), e);
        }
    }

    private record Pin(String sha256) implements X509TrustManager {
        /**
         * Parses a fingerprint. It also accepts the entire line that {@code openssl x509
         * -fingerprint -sha256} prints.
         */
        static Pin of(String text) {
            String digits = text.replaceAll("(?i)^sha-?256( fingerprint)?|[=:\\s]", "");
            if (!digits.matches("\\p{XDigit}{64}")) {
                throw new InvalidValueException(
                        Text.of(
                                "MAIL_CERTIFICATE",
                                "The mail server's certificate must be given as a SHA-256"
                                        + " fingerprint or as the absolute path of a PEM file"));
            }
            return new Pin(digits);
        }

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String authType)
                throws CertificateException {
            String actual = Sha256.hex(chain[0].getEncoded());
            if (!actual.equalsIgnoreCase(sha256)) {
                throw new CertificateException("its SHA-256 fingerprint is " + actual);
            }
        }

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String authType)
                throws CertificateException {
            throw new CertificateException("Only servers are trusted");
        }

        @Override
        public X509Certificate[] getAcceptedIssuers() {
            return new X509Certificate[0];
        }
    }
}
