package io.waystation.transport.tls;

import io.netty.handler.ssl.SslHandler;
import io.waystation.internal.tls.NodeTls;
import io.waystation.internal.tls.TlsContexts;

import org.jspecify.annotations.Nullable;

import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

import javax.net.ssl.ExtendedSSLSession;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import javax.net.ssl.X509TrustManager;

/**
 * Provides TLS 1.3 between nodes. Both ends present their certificates. Each then proves that it
 * has the cluster secret, with a proof that is bound to the TLS session. A node that does not have
 * the cluster CA yet can therefore also connect. Used on the transport's I/O thread.
 */
public final class PeerTls {
    private static final String BINDING_LABEL = "EXPORTER-Channel-Binding";
    private static final int BINDING_BYTES = 32;

    private final NodeTls tls;
    private final Function<List<X509Certificate>, Optional<String>> rejection;
    private @Nullable SSLContext context;

    PeerTls(NodeTls tls, Function<List<X509Certificate>, Optional<String>> rejection) {
        this.tls = tls;
        this.rejection = rejection;
    }

    /**
     * Returns an instance for a node without certificates, which uses TLS only if a peer requires
     * it.
     */
    public static PeerTls disabled() {
        return new PeerTls(NodeTls.disabled(), chain -> Optional.empty());
    }

    /** Returns whether this node refuses plaintext connections with other nodes. */
    public boolean isRequired() {
        return tls.isEnabled();
    }

    /**
     * Creates the TLS handler for one connection. The handler accepts any certificate, so the
     * caller must check {@link #rejection} and verify that the peer has the cluster secret.
     */
    public SslHandler newHandler(boolean isServer) {
        if (context == null) {
            context = TlsContexts.create(tls::identity, new DeferredTrust());
        }
        SSLEngine engine = context.createSSLEngine();
        engine.setUseClientMode(!isServer);
        engine.setWantClientAuth(isServer);
        engine.setEnabledProtocols(new String[] {"TLSv1.3"});
        return new SslHandler(engine);
    }

    /** Returns the reason for rejecting the peer's certificate, or empty if it is accepted. */
    public Optional<String> rejection(SSLSession session) {
        try {
            return rejection.apply(
                    Stream.of(session.getPeerCertificates())
                            .map(X509Certificate.class::cast)
                            .toList());
        } catch (SSLPeerUnverifiedException noCertificate) {
            return rejection.apply(List.of());
        }
    }

    /**
     * Returns the channel binding of a TLS session, a value that only its two ends can derive. The
     * authentication proof includes it, so that a man in the middle cannot relay the proof to
     * another session.
     */
    public static byte[] channelBinding(SSLSession session) throws SSLException {
        return ((ExtendedSSLSession) session)
                .exportKeyingMaterialData(BINDING_LABEL, new byte[0], BINDING_BYTES);
    }

    private static final class DeferredTrust implements X509TrustManager {
        @Override
        public void checkClientTrusted(X509Certificate[] chain, String authType) {
            // Accept any certificate here. The peer is authenticated after the TLS handshake,
            // before any frame is exchanged.
        }

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String authType) {
            checkClientTrusted(chain, authType);
        }

        @Override
        public X509Certificate[] getAcceptedIssuers() {
            return new X509Certificate[0];
        }
    }
}
