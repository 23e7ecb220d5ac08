package io.waystation.wire.net;

import io.waystation.wire.keys.KeyStoreFile;
import io.waystation.wire.keys.TrustFile;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;

import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;

/**
 * The TLS configuration of a client or server. TLS 1.2 and 1.3 are supported. By default, a client
 * verifies the server's certificate and host name. Immutable.
 */
public final class TlsOptions {
    private static final List<String> PROTOCOLS = Arrays.asList("TLSv1.3", "TLSv1.2");

    private final Supplier<TlsMode> mode;
    private final Supplier<SSLContext> context;
    private final boolean verifiesHost;

    /** Adds a client certificate to the trusted CAs; null if the caller has supplied a context. */
    private final @Nullable ClientKeys clientKeys;

    private final Supplier<Optional<SSLContext>> requestingContext;

    private interface ClientKeys {
        Supplier<SSLContext> read(Path file, @Nullable String password);
    }

    private TlsOptions(Supplier<TlsMode> mode, Supplier<SSLContext> context, boolean verifiesHost) {
        this(mode, context, verifiesHost, null, Optional::empty);
    }

    private TlsOptions(
            Supplier<TlsMode> mode,
            Supplier<SSLContext> context,
            boolean verifiesHost,
            @Nullable ClientKeys clientKeys,
            Supplier<Optional<SSLContext>> requestingContext) {
        this.clientKeys = clientKeys;
        this.requestingContext = requestingContext;
        this.mode = mode;
        this.context = context;
        this.verifiesHost = verifiesHost;
    }

    /** Returns options that disable TLS. */
    public static TlsOptions disabled() {
        return new TlsOptions(() -> TlsMode.DISABLED, TlsOptions::defaultContext, true);
    }

    /**
     * Returns options that trust the JVM's default CAs, or those in {@code
     * javax.net.ssl.trustStore}.
     */
    public static TlsOptions systemTrust() {
        return ofTrust(defaultContext(), null);
    }

    /**
     * Trusts only the certificates in a PEM or DER file.
     *
     * @throws IllegalArgumentException if the file is unreadable or has no certificate
     */
    public static TlsOptions trusting(Path file) {
        return trusting(file, null);
    }

    /**
     * Trusts only the certificates in a file, like {@link #trusting(Path)}. The file may also be a
     * PKCS #12 or JKS store with this password.
     */
    public static TlsOptions trusting(Path file, @Nullable String password) {
        TrustManager[] trust = TrustFile.managers(file, password);
        try {
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(null, trust, null);
            return ofTrust(context, trust);
        } catch (GeneralSecurityException e) {
            throw new IllegalArgumentException("Cannot initialize TLS: " + e.getMessage(), e);
        }
    }

    private static TlsOptions ofTrust(SSLContext context, TrustManager @Nullable [] trust) {
        return new TlsOptions(
                () -> TlsMode.ENFORCING,
                () -> context,
                true,
                (file, password) -> new KeyStoreFile(file, password, trust),
                Optional::empty);
    }

    /**
     * Returns options that always use TLS, with the keys and trusted certificates of the given
     * context.
     */
    public static TlsOptions of(SSLContext context) {
        return new TlsOptions(() -> TlsMode.ENFORCING, () -> context, true);
    }

    /**
     * Returns options whose TLS mode can change at run time. Once TLS is enforced, a server closes
     * its plaintext connections on their next use. The suppliers run on I/O threads and must not
     * block.
     */
    public static TlsOptions dynamic(
            BooleanSupplier isEnabled, BooleanSupplier isEnforced, Supplier<SSLContext> context) {
        return new TlsOptions(
                () -> {
                    if (isEnforced.getAsBoolean()) {
                        return TlsMode.ENFORCING;
                    }
                    return isEnabled.getAsBoolean() ? TlsMode.PERMISSIVE : TlsMode.DISABLED;
                },
                context,
                true);
    }

    /** Returns options that accept any trusted certificate, whichever host it was issued for. */
    public TlsOptions withoutHostVerification() {
        return new TlsOptions(mode, context, false, clientKeys, requestingContext);
    }

    /**
     * Returns options that also present a client certificate. When the file is replaced, new
     * connections use its new content; an unusable replacement is logged and ignored.
     *
     * @param keyStore a PKCS #12 or JKS store with one private key, or a PEM file with the
     *     certificate, its issuers and an unencrypted PKCS #8 key
     * @param password the password of the store and its key; null for none
     * @throws IllegalArgumentException if the file is unusable
     * @throws IllegalStateException unless these options come from {@link #trusting} or {@link
     *     #systemTrust}
     */
    public TlsOptions presenting(Path keyStore, @Nullable String password) {
        if (clientKeys == null) {
            throw new IllegalStateException(
                    "A client certificate requires TlsOptions.trusting or TlsOptions.systemTrust");
        }
        return new TlsOptions(
                mode,
                clientKeys.read(keyStore, password),
                verifiesHost,
                clientKeys,
                requestingContext);
    }

    /**
     * Returns options with which a server requests client certificates whenever the supplier has a
     * context for that. The supplier runs on I/O threads and must not block.
     */
    public TlsOptions requestingCertificates(Supplier<Optional<SSLContext>> serverContext) {
        return new TlsOptions(mode, context, verifiesHost, clientKeys, serverContext);
    }

    TlsMode mode() {
        return mode.get();
    }

    /**
     * Creates an SSL engine.
     *
     * @param server the address of the server to connect to, for a client engine; null for a server
     *     engine
     */
    SSLEngine newEngine(@Nullable InetSocketAddress server) {
        Optional<SSLContext> requesting =
                server == null ? requestingContext.get() : Optional.empty();
        SSLEngine engine =
                server == null
                        ? requesting.orElseGet(context).createSSLEngine()
                        : context.get().createSSLEngine(server.getHostString(), server.getPort());
        engine.setUseClientMode(server != null);
        SSLParameters parameters = restrict(engine.getSSLParameters(), server != null);
        parameters.setWantClientAuth(requesting.isPresent());
        engine.setSSLParameters(parameters);
        return engine;
    }

    /** Returns a client's connected socket with TLS on top, or as it is if TLS is disabled. */
    Socket secure(Socket plain, InetSocketAddress server) throws IOException {
        if (mode() == TlsMode.DISABLED) {
            return plain;
        }
        SSLSocket socket =
                (SSLSocket)
                        context.get()
                                .getSocketFactory()
                                .createSocket(
                                        plain, server.getHostString(), server.getPort(), true);
        socket.setSSLParameters(restrict(socket.getSSLParameters(), true));
        return socket;
    }

    private SSLParameters restrict(SSLParameters parameters, boolean isClient) {
        parameters.setProtocols(
                Stream.of(parameters.getProtocols())
                        .filter(PROTOCOLS::contains)
                        .toArray(String[]::new));
        if (isClient && verifiesHost) {
            parameters.setEndpointIdentificationAlgorithm("HTTPS");
        }
        return parameters;
    }

    private static SSLContext defaultContext() {
        try {
            return SSLContext.getDefault();
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalArgumentException(
                    "Cannot initialize TLS: check the javax.net.ssl properties", e);
        }
    }
}
