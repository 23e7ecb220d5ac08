package io.waystation.wire.net;

import io.netty.buffer.ByteBufAllocator;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslHandler;
import io.waystation.wire.Credentials;
import io.waystation.wire.RemotingCommand;

import org.jspecify.annotations.Nullable;

import java.net.InetSocketAddress;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Limits of a server's or client's connections, and what goes over them. Set before use, then not
 * changed.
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
    private TlsOptions tls = TlsOptions.disabled();
    private Supplier<Optional<Credentials>> credentials = Optional::empty;

    /** The longest frame taken, in bytes; default 16 MiB. */
    public RemotingOptions frameBytesMax(int bytes) {
        frameBytesMax = positive(bytes, "frameBytesMax");
        return this;
    }

    /** Connections of a server; more are closed at once; default 50,000. */
    public RemotingOptions connectionsMax(int count) {
        connectionsMax = positive(count, "connectionsMax");
        return this;
    }

    /** Calls in flight on one connection; default 65,536. */
    public RemotingOptions callsMax(int count) {
        callsMax = positive(count, "callsMax");
        return this;
    }

    /** A connection on which nothing arrives for that long is closed; default 120 s. */
    public RemotingOptions idleMs(long ms) {
        idleMs = positive(ms, "idleMs");
        return this;
    }

    /** A connection whose peer takes nothing for that long, while it should, is closed: 60 s. */
    public RemotingOptions stallMs(long ms) {
        stallMs = positive(ms, "stallMs");
        return this;
    }

    /** With that much unsent, no more requests are read; half of it ends that; default 4 MiB. */
    public RemotingOptions writeHighBytes(int bytes) {
        writeHighBytes = positive(bytes, "writeHighBytes");
        return this;
    }

    /** With that much unsent, the connection is closed; default 64 MiB. */
    public RemotingOptions writeLimitBytes(int bytes) {
        writeLimitBytes = positive(bytes, "writeLimitBytes");
        return this;
    }

    /**
     * TLS for a server in that mode, for a client always if there is a context. Without a context
     * TLS connections are closed in every mode.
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

    /** Sets how TLS is used, replacing any earlier choice; default: disabled. */
    public RemotingOptions tls(TlsOptions options) {
        tls = options;
        sslContext = null;
        return this;
    }

    /**
     * Signs each request that is sent; default: none.
     *
     * @param keys asked each time, on the thread that sends; must not block
     */
    public RemotingOptions credentials(Supplier<Optional<Credentials>> keys) {
        credentials = keys;
        return this;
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

    /** Returns null for plaintext. */
    @Nullable SslHandler clientTls(ByteBufAllocator allocator, InetSocketAddress server) {
        if (sslContext != null) {
            return sslContext.newHandler(allocator, server.getHostString(), server.getPort());
        }
        return tls.mode() == TlsMode.DISABLED ? null : new SslHandler(tls.newEngine(server));
    }

    /** With a Netty context, a failed handshake fails the first call instead of the connect. */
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
