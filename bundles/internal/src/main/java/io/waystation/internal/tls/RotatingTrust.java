package io.waystation.internal.tls;

import java.io.IOException;
import java.net.Socket;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.function.Supplier;

import javax.net.ssl.SSLEngine;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedTrustManager;

/**
 * A trust manager that validates each peer against the currently trusted certificates, which can
 * change at run time. Thread-safe.
 */
final class RotatingTrust extends X509ExtendedTrustManager {
    private final Supplier<List<X509Certificate>> trusted;
    private final boolean isStrict;

    private interface Validation {
        void run(X509ExtendedTrustManager pkix) throws CertificateException;
    }

    RotatingTrust(Supplier<List<X509Certificate>> trusted, boolean isStrict) {
        this.isStrict = isStrict;
        this.trusted = trusted;
    }

    private void check(X509Certificate[] chain, Validation validation) throws CertificateException {
        List<X509Certificate> anchors = trusted.get();
        if (anchors.isEmpty()) {
            throw new CertificateException("No certificate is trusted");
        }
        if (isStrict) {
            // PKIX ignores the dates of a certificate that is itself an anchor.
            chain[0].checkValidity();
        }
        if (isStrict || !anchors.contains(chain[0])) {
            validation.run(pkix(anchors));
        }
    }

    static X509ExtendedTrustManager pkix(List<X509Certificate> anchors)
            throws CertificateException {
        try {
            KeyStore store = KeyStore.getInstance("PKCS12");
            store.load(null, null);
            for (X509Certificate anchor : anchors) {
                store.setCertificateEntry("anchor-" + store.size(), anchor);
            }
            TrustManagerFactory factory = TrustManagerFactory.getInstance("PKIX");
            factory.init(store);
            return (X509ExtendedTrustManager) factory.getTrustManagers()[0];
        } catch (IOException | GeneralSecurityException e) {
            throw new CertificateException(e);
        }
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType)
            throws CertificateException {
        check(chain, pkix -> pkix.checkClientTrusted(chain, authType));
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType, Socket socket)
            throws CertificateException {
        check(chain, pkix -> pkix.checkClientTrusted(chain, authType, socket));
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
            throws CertificateException {
        check(chain, pkix -> pkix.checkClientTrusted(chain, authType, engine));
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType)
            throws CertificateException {
        check(chain, pkix -> pkix.checkServerTrusted(chain, authType));
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType, Socket socket)
            throws CertificateException {
        check(chain, pkix -> pkix.checkServerTrusted(chain, authType, socket));
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
            throws CertificateException {
        check(chain, pkix -> pkix.checkServerTrusted(chain, authType, engine));
    }

    @Override
    public X509Certificate[] getAcceptedIssuers() {
        return new X509Certificate[0];
    }
}
