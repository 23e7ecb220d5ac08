package io.waystation.internal.tls;

import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509TrustManager;

/**
 * Creates SSL contexts whose keys and trusted certificates can change without a restart.
 * Thread-safe.
 */
public final class TlsContexts {
    /**
     * The TLS session timeout, which limits how long a session can be resumed without a new
     * certificate check.
     */
    private static final int SESSION_TIMEOUT_S = 600;

    private TlsContexts() {}

    /**
     * Creates an SSL context that obtains its key and its trusted certificates from the given
     * suppliers in each handshake. The suppliers must not block.
     *
     * @param trusted supplies the trusted certificates, which are used as described for {@link
     *     #trustManager}
     */
    public static SSLContext create(
            Supplier<Optional<TlsIdentity>> identity, Supplier<List<X509Certificate>> trusted) {
        return create(identity, trustManager(trusted));
    }

    /** Creates a context that uses the given trust manager. */
    public static SSLContext create(
            Supplier<Optional<TlsIdentity>> identity, X509TrustManager trust) {
        try {
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(
                    new KeyManager[] {new RotatingKeys(identity)},
                    new TrustManager[] {trust},
                    null);
            context.getServerSessionContext().setSessionTimeout(SESSION_TIMEOUT_S);
            context.getClientSessionContext().setSessionTimeout(SESSION_TIMEOUT_S);
            return context;
        } catch (GeneralSecurityException e) {
            throw TlsErrors.of("This Java runtime does not support TLS: %s", e);
        }
    }

    /**
     * Returns a trust manager for the given certificates. A peer that presents one of them is
     * accepted without host name verification. Any other peer certificate is validated using the
     * given certificates as trust anchors.
     */
    public static X509TrustManager trustManager(Supplier<List<X509Certificate>> trusted) {
        return new RotatingTrust(trusted, false);
    }

    /** Like {@link #trustManager}, but verifies the host name and the dates of every peer. */
    public static X509TrustManager strictTrustManager(Supplier<List<X509Certificate>> trusted) {
        return new RotatingTrust(trusted, true);
    }
}
