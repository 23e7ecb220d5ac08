package io.waystation.wire.net;

import org.jspecify.annotations.Nullable;

import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;

import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;

/**
 * The TLS configuration of a client or server. TLS 1.2 and 1.3 are supported. By default, a client
 * verifies the server's certificate and host name. Immutable.
 */
public final class TlsOptions {
    private static final List<String> PROTOCOLS = Arrays.asList("TLSv1.3", "TLSv1.2");

    private final Supplier<TlsMode> mode;
    private final Supplier<SSLContext> context;
    private final boolean verifiesHost;

    private TlsOptions(Supplier<TlsMode> mode, Supplier<SSLContext> context, boolean verifiesHost) {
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
        return of(defaultContext());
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
        return of(TrustFile.context(file, password));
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
        return new TlsOptions(mode, context, false);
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
        SSLEngine engine =
                server == null
                        ? context.get().createSSLEngine()
                        : context.get().createSSLEngine(server.getHostString(), server.getPort());
        engine.setUseClientMode(server != null);
        SSLParameters parameters = engine.getSSLParameters();
        parameters.setProtocols(
                Stream.of(parameters.getProtocols())
                        .filter(PROTOCOLS::contains)
                        .toArray(String[]::new));
        if (server != null && verifiesHost) {
            parameters.setEndpointIdentificationAlgorithm("HTTPS");
        }
        engine.setSSLParameters(parameters);
        return engine;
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
