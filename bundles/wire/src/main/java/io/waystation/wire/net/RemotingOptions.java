package io.waystation.wire.net;

import io.netty.buffer.ByteBufAllocator;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslHandler;
import io.waystation.wire.Credentials;
import io.waystation.wire.RemotingCommand;
import io.waystation.wire.health.HealthCheck;

import org.jspecify.annotations.Nullable;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/**
 * The limits, TLS options and credentials of a server's or client's connections. Do not change them
 * once they are in use.
 */
public final class RemotingOptions {

    private int frameBytesMax = RemotingCommand.FRAME_BYTES_MAX;
    private int connectionsMax = 50_000;
    private int callsMax = 65_536;
    private long idleMs = 120_000;
    private long stallMs = 60_000;
    private int writeHighBytes = 4 * 1024 * 1024;
    private int writeLimitBytes = 64 * 1024 * 1024;
    private TlsMode tlsMode = TlsMode.PERMISSIVE;
    private @Nullable SslContext sslContext;
    private @Nullable RelayKey relayKey;
    private @Nullable HealthCheck healthCheck;
    private Predicate<InetAddress> trustedProxies = address -> false;
    private PeerCheck.@Nullable Factory peerChecks;
    private UnaryOperator<Runnable> peerChanges = listener -> () -> {};
    private TlsOptions tls = TlsOptions.disabled();
    private Supplier<Optional<Credentials>> credentials = Optional::empty;
    private boolean followsDns;

    /** Sets the maximum size of a received frame in bytes; default 16 MiB. */
    public RemotingOptions frameBytesMax(int bytes) {
        frameBytesMax = positive(bytes, "frameBytesMax");
        return this;
    }

    /**
     * Sets the maximum number of connections of a server, which closes further ones immediately;
     * default 50,000.
     */
    public RemotingOptions connectionsMax(int count) {
        connectionsMax = positive(count, "connectionsMax");
        return this;
    }

    /** Sets the maximum number of calls in flight per connection; default 65,536. */
    public RemotingOptions callsMax(int count) {
        callsMax = positive(count, "callsMax");
        return this;
    }

    /** Sets the time without inbound data after which a connection is closed; default 120 s. */
    public RemotingOptions idleMs(long ms) {
        idleMs = positive(ms, "idleMs");
        return this;
    }

    /**
     * Sets the time after which a connection is closed if its peer reads none of the pending data;
     * default 60 s.
     */
    public RemotingOptions stallMs(long ms) {
        stallMs = positive(ms, "stallMs");
        return this;
    }

    /**
     * Sets the high-water mark of unsent bytes. Reading pauses above it and resumes at half of it;
     * default 4 MiB.
     */
    public RemotingOptions writeHighBytes(int bytes) {
        writeHighBytes = positive(bytes, "writeHighBytes");
        return this;
    }

    /** Sets the number of unsent bytes at which a connection is closed; default 64 MiB. */
    public RemotingOptions writeLimitBytes(int bytes) {
        writeLimitBytes = positive(bytes, "writeLimitBytes");
        return this;
    }

    /**
     * Configures TLS with a Netty context. A server applies the given mode; a client uses TLS
     * whenever there is a context. Without a context, TLS connections are closed in every mode.
     */
    public RemotingOptions tls(TlsMode mode, @Nullable SslContext context) {
        if (mode == TlsMode.ENFORCING && context == null) {
            throw new IllegalArgumentException("TLS cannot be enforced without a context");
        }
        tlsMode = mode;
        sslContext = context;
        tls = TlsOptions.disabled();
        return this;
    }

    /**
     * Sets the TLS options, replacing any earlier TLS configuration. TLS is disabled by default.
     */
    public RemotingOptions tls(TlsOptions options) {
        tls = options;
        sslContext = null;
        return this;
    }

    /**
     * Sets the credentials that sign each outgoing request; default: none.
     *
     * @param keys called for each request, on the sending thread; must not block
     */
    public RemotingOptions credentials(Supplier<Optional<Credentials>> keys) {
        credentials = keys;
        return this;
    }

    /**
     * Makes a client close a connection once its host name no longer resolves to the peer's
     * address; default false. It checks every 5 s. Do not use it for names whose answers rotate.
     */
    public RemotingOptions followDns(boolean on) {
        followsDns = on;
        return this;
    }

    /** Makes a server report the address of a relayed client as its connection's remote address. */
    public RemotingOptions relayKey(RelayKey key) {
        relayKey = key;
        return this;
    }

    /**
     * Makes a server check each connection before it serves a request.
     *
     * @param changes registers a listener that checks all connections again, and returns the action
     *     that removes it
     */
    public RemotingOptions peerChecks(PeerCheck.Factory checks, UnaryOperator<Runnable> changes) {
        peerChecks = checks;
        peerChanges = changes;
        return this;
    }

    /** Sets the peers from which a server accepts a {@link ProxyHeader}; default: none. */
    public RemotingOptions trustedProxies(Predicate<InetAddress> isTrusted) {
        trustedProxies = isTrusted;
        return this;
    }

    /** Makes a server answer a load balancer's HTTP check; default: none. */
    public RemotingOptions healthCheck(HealthCheck check) {
        healthCheck = check;
        return this;
    }

    boolean followsDns() {
        return followsDns;
    }

    @Nullable HealthCheck healthCheck() {
        return healthCheck;
    }

    Predicate<InetAddress> trustedProxies() {
        return trustedProxies;
    }

    PeerCheck.@Nullable Factory peerChecks() {
        return peerChecks;
    }

    Runnable onPeerChange(Runnable listener) {
        return peerChanges.apply(listener);
    }

    @Nullable RelayKey relayKey() {
        return relayKey;
    }

    int frameBytesMax() {
        return frameBytesMax;
    }

    int connectionsMax() {
        return connectionsMax;
    }

    int callsMax() {
        return callsMax;
    }

    long idleMs() {
        return idleMs;
    }

    long stallMs() {
        return stallMs;
    }

    int writeHighBytes() {
        return writeHighBytes;
    }

    int writeLimitBytes() {
        return writeLimitBytes;
    }

    TlsMode tlsMode() {
        return sslContext == null ? tls.mode() : tlsMode;
    }

    SslHandler serverTls(ByteBufAllocator allocator) {
        return sslContext == null
                ? new SslHandler(tls.newEngine(null))
                : sslContext.newHandler(allocator);
    }

    /** Returns a client's TLS handler, or null for plaintext. */
    @Nullable SslHandler clientTls(ByteBufAllocator allocator, InetSocketAddress server) {
        if (sslContext != null) {
            return sslContext.newHandler(allocator, server.getHostString(), server.getPort());
        }
        return tls.mode() == TlsMode.DISABLED ? null : new SslHandler(tls.newEngine(server));
    }

    /**
     * Returns whether a client's connect operation waits for the TLS handshake. It does not if TLS
     * was configured with a Netty {@code SslContext}; a failed handshake then fails the first call
     * instead.
     */
    boolean connectAwaitsHandshake() {
        return sslContext == null;
    }

    Supplier<Optional<Credentials>> credentials() {
        return credentials;
    }

    private static int positive(int value, String name) {
        positive((long) value, name);
        return value;
    }

    private static long positive(long value, String name) {
        if (value <= 0) {
            throw new IllegalArgumentException(name + " must be positive: " + value);
        }
        return value;
    }
}
