package io.waystation.drlink.net;

import io.waystation.internal.site.SiteKeys;
import io.waystation.internal.tls.TlsContexts;
import io.waystation.internal.tls.TlsFiles;
import io.waystation.internal.tls.TlsIdentity;
import io.waystation.spi.WaystationException;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.net.Socket;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.WeakHashMap;
import java.util.stream.Stream;

import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLHandshakeException;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.X509TrustManager;

/** The TLS key and the trusted certificates of the disaster-recovery link. Thread-safe. */
public final class LinkKeys {
    private static final Logger LOG = LoggerFactory.getLogger(LinkKeys.class);
    private static final String PROTOCOL = "TLSv1.3";

    private volatile Current current;

    /** The certificate chain of the other end of each connection. Guarded by itself. */
    private final Map<Socket, X509Certificate[]> connections = new WeakHashMap<>();

    private record Current(SiteKeys keys, SSLContext context, X509TrustManager trust) {
        static Current of(SiteKeys keys) {
            Optional<TlsIdentity> identity = Optional.of(keys.identity());
            List<X509Certificate> trusted = keys.trusted();
            X509TrustManager trust = TlsContexts.trustManager(() -> trusted);
            return new Current(keys, TlsContexts.create(() -> identity, trust), trust);
        }

        boolean trusts(X509Certificate[] chain) {
            try {
                trust.checkClientTrusted(chain, "UNKNOWN");
                return true;
            } catch (CertificateException e) {
                return false;
            }
        }
    }

    private LinkKeys(SiteKeys keys) {
        current = Current.of(keys);
    }

    /**
     * Uses the given keys. The nodes can either share one key, or use keys that a dedicated
     * certificate authority has signed.
     *
     * @throws WaystationException ({@code ERROR}) if there is no key
     */
    public static LinkKeys of(SiteKeys keys) {
        return new LinkKeys(keys);
    }

    /**
     * Loads a PEM, PKCS #12 or JKS file.
     *
     * @param passwordFile a file whose first line is the password of the store and the key
     * @throws WaystationException ({@code ERROR}) if the store is unreadable or has no key
     */
    public static LinkKeys load(Path keyStore, Path passwordFile) {
        return of(SiteKeys.of(new TlsFiles(keyStore, null, passwordFile).read("dr.tls.keystore")));
    }

    /**
     * Uses other keys for new connections, and closes the connections whose other end is no longer
     * trusted. Calls must not overlap.
     */
    public void replace(SiteKeys keys) {
        if (keys.equals(current.keys)) {
            return;
        }
        // A new context has no cached sessions, which could be resumed without a certificate.
        Current next = Current.of(keys);
        Map<Socket, X509Certificate[]> open;
        synchronized (connections) {
            current = next;
            open = new HashMap<>(connections);
        }
        open.forEach((socket, chain) -> {
            if (!next.trusts(chain)) {
                close(socket);
            }
        });
    }

    private static void close(Socket socket) {
        try {
            socket.close();
        } catch (IOException e) {
            LOG.debug("Failed to close a connection", e);
        }
    }

    /**
     * Performs the handshake on a connected socket; both ends must present a trusted certificate.
     */
    SSLSocket secure(Socket socket, boolean isClient) throws IOException {
        socket.setTcpNoDelay(true);
        Current used = current;
        SSLSocket secured =
                (SSLSocket)
                        used.context
                                .getSocketFactory()
                                .createSocket(
                                        socket,
                                        socket.getInetAddress().getHostAddress(),
                                        socket.getPort(),
                                        true);
        secured.setUseClientMode(isClient);
        secured.setNeedClientAuth(!isClient);
        secured.setEnabledProtocols(new String[] {PROTOCOL});
        secured.startHandshake();
        X509Certificate[] chain =
                Stream.of(secured.getSession().getPeerCertificates())
                        .map(X509Certificate.class::cast)
                        .toArray(X509Certificate[]::new);
        synchronized (connections) {
            if (!used.equals(current) && !current.trusts(chain)) {
                throw new SSLHandshakeException("The certificate is no longer trusted");
            }
            connections.put(socket, chain);
        }
        return secured;
    }
}
