package io.waystation.internal.certificate;

import org.osgi.annotation.versioning.ProviderType;

import javax.net.ssl.SSLException;

/** Applies the current rules to the certificate of one connection. Non-blocking. */
@ProviderType
public interface CertificateCheck {
    /**
     * Checks the connection. Repeat the call periodically, because certificates expire; it is cheap
     * while nothing has changed. Call it from one thread at a time.
     *
     * @return the certificate's client user, or an empty string if only access keys can name one
     * @throws javax.net.ssl.SSLPeerUnverifiedException if the client is refused; the message is
     *     meant for that client
     * @throws SSLException if the client must reconnect, because it was not asked for a certificate
     */
    String authenticate() throws SSLException;

    /** Returns what the client has presented. Thread-safe. */
    PresentedCertificate presented();
}
