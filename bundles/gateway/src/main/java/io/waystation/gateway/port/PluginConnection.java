package io.waystation.gateway.port;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.util.ReferenceCountUtil;
import io.netty.util.concurrent.ScheduledFuture;
import io.waystation.gateway.queue.Queues;
import io.waystation.gateway.session.Caller;
import io.waystation.gateway.session.Sessions;
import io.waystation.internal.access.OpenConnection;
import io.waystation.internal.route.ClientZones;
import io.waystation.spi.protocol.ClientConnection;
import io.waystation.spi.protocol.ClientSession;
import io.waystation.spi.protocol.ConnectionListener;
import io.waystation.spi.protocol.FrameReader;
import io.waystation.spi.protocol.RequestSignature;
import io.waystation.spi.protocol.WebSocketBinding;
import io.waystation.spi.protocol.queue.QueueConnection;
import io.waystation.spi.protocol.queue.QueueListener;
import io.waystation.spi.protocol.queue.QueueLogin;
import io.waystation.wire.net.ConnectionMeter;
import io.waystation.wire.net.LogLimiter;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketException;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

import javax.net.ssl.SSLEngine;

/**
 * One client's connection: the handler in front of the plugin's, which enforces the node's limits
 * and timeouts. Confined to the connection's thread, except where a method states otherwise.
 */
@SuppressWarnings("FutureReturnValueIgnored")
final class PluginConnection extends ChannelDuplexHandler implements ClientConnection {
    static final long DRAIN_MS = 3_000;

    private static final Logger LOG = LoggerFactory.getLogger(PluginConnection.class);
    private static final long TICK_MS = 250;
    private static final long QUIET_TICK_MS = 1_000;
    private static final long HANDSHAKE_MS = 10_000;
    private static final long IDLE_MS = 600_000;
    private static final long STALL_MS = 60_000;
    private static final long SCARCE_STALL_MS = 5_000;
    private static final long UNREAD_BYTES_MAX = 64 << 20;
    private static final long SUMMARY_NS = TimeUnit.SECONDS.toNanos(1);
    private static final int VERSION_CHARS_MAX = 64;

    private final Channel channel;
    private final int port;
    private final Plugin plugin;
    private final PortSetup setup;
    private final PortCounts counts;
    private final Caller caller;
    private final Sessions sessions;
    private final Closer closer;
    private final HeldBytes requests = new HeldBytes();
    private final HeldBytes responses = new HeldBytes();
    private final HeldBytes unsent = new HeldBytes();
    private final CompletableFuture<Void> finished = new CompletableFuture<>();
    private final long acceptedNs = System.nanoTime();
    private long readNs = acceptedNs;
    private @Nullable ChannelHandlerContext context;
    private @Nullable ConnectionListener listener;
    private @Nullable ScheduledFuture<?> timer;
    private @Nullable QueueClient client;
    private boolean isPlaintext;
    private boolean isDraining;
    private boolean isRejected;
    private long summarizedNs = acceptedNs - SUMMARY_NS;

    // The list of connections reads the following fields on another thread.
    private volatile boolean usesTls;
    private volatile String version = "";
    private volatile Sessions.Summary summary = Sessions.Summary.NONE;

    PluginConnection(
            Plugin plugin,
            PortSetup setup,
            PortCounts counts,
            Caller caller,
            LogLimiter logLimiter) {
        channel = caller.channel();
        port = channel.localAddress() instanceof InetSocketAddress local ? local.getPort() : 0;
        this.setup = setup;
        this.counts = counts;
        this.plugin = plugin;
        this.caller = caller;
        closer = new Closer(caller, counts, logLimiter, this::abort);
        sessions = new Sessions(setup.node(), caller);
    }

    @Override
    public void handlerAdded(ChannelHandlerContext added) {
        context = added;
        timer = caller.loop().schedule(this::tick, TICK_MS, TimeUnit.MILLISECONDS);
        channel.closeFuture().addListener(_ -> closed());
    }

    private void closed() {
        if (timer != null) {
            timer.cancel(false);
        }
        reportWritten(true);
        caller.memory().close();
        sessions.close();
        (client == null ? CompletableFuture.completedStage(null) : client.onClosed())
                .thenRun(() -> finished.complete(null));
    }

    /** Completes when the socket has closed, and the client's sends are stored. Thread-safe. */
    CompletableFuture<Void> finished() {
        return finished;
    }

    /** Returns the port that has accepted the connection. Thread-safe. */
    int port() {
        return port;
    }

    /** Thread-safe. */
    boolean isOpen() {
        return channel.isOpen();
    }

    int readBytesMax() {
        return client == null ? Integer.MAX_VALUE : client.reader.intake.readBytesMax();
    }

    private void reportWritten(boolean isLast) {
        if (responses.bytes() + unsent.bytes() == 0) {
            sessions.responsesWritten(isLast);
        }
    }

    /**
     * Passes the connection to the plugin.
     *
     * @param engine the engine after the TLS handshake; null for plaintext
     */
    void open(@Nullable SSLEngine engine) {
        isPlaintext = engine == null;
        usesTls = !isPlaintext;
        sessions.certificate().open(engine);
        if (!checkAccess()) {
            return;
        }
        try {
            listener = Objects.requireNonNull(plugin.provider().accept(this));
        } catch (RuntimeException | LinkageError e) {
            LOG.debug("The plugin failed to accept a connection", e);
            reject(CloseReason.VIOLATION, "the plugin failed: " + e);
            return;
        }
        if (isDraining) {
            // Let the plugin read the first request before it sends the client away.
            caller.loop().execute(this::notifyDrain);
        }
    }

    @Override
    public void channelRead(ChannelHandlerContext from, Object bytes) {
        readNs = System.nanoTime();
        caller.meter().countReceived(bytes instanceof ByteBuf buffer ? buffer.readableBytes() : 0);
        if (isRejected || listener == null) {
            ReferenceCountUtil.release(bytes);
        } else {
            from.fireChannelRead(bytes);
        }
    }

    @Override
    public void write(ChannelHandlerContext from, Object message, ChannelPromise promise) {
        int length = message instanceof ByteBuf buffer ? buffer.readableBytes() : 0;
        if (length == 0) {
            from.write(message, promise);
            return;
        }
        caller.meter().countSent(length);
        LongConsumer account = client == null ? this::addUnsent : client.reader::addUnsent;
        account.accept(length);
        from.write(message, promise.unvoid().addListener(_ -> account.accept(-length)));
    }

    private void addUnsent(long delta) {
        unsent.add(delta);
        caller.memory().addResponseBytes(delta);
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext from, Throwable cause) {
        if (cause instanceof SocketException && client != null) {
            client.onReset();
            client.endStream();
        } else if (cause instanceof IOException) {
            LOG.debug("connection from {} failed: {}", caller.address(), cause.toString());
            abort();
        } else {
            reject(CloseReason.VIOLATION, cause.toString());
        }
    }

    private void tick() {
        long nowNs = System.nanoTime();
        if (checkAccess()) {
            String timeout = timeout(nowNs);
            if (!timeout.isEmpty()) {
                reject(CloseReason.VIOLATION, timeout);
            } else if (client != null && channel.isOpen()) {
                client.tick();
            }
        }
        if (channel.isOpen()) {
            timer =
                    caller.loop()
                            .schedule(
                                    this::tick,
                                    sessions.isEmpty() ? QUIET_TICK_MS : TICK_MS,
                                    TimeUnit.MILLISECONDS);
            sessions.tick();
            reportWritten(false);
            if (nowNs - summarizedNs >= SUMMARY_NS) {
                summarizedNs = nowNs;
                Queues queues = loggedIn();
                summary = queues == null ? sessions.summarize() : queues.summarize();
                caller.meter().sample(nowNs);
            }
        }
    }

    private @Nullable Queues loggedIn() {
        return client == null ? null : client.queues();
    }

    private boolean checkAccess() {
        String lostAccess = sessions.certificate().recheck();
        if (isPlaintext && setup.tls().isEnforced()) {
            reject(CloseReason.ACCESS, "it uses plaintext, and TLS is enforced");
        } else if (!lostAccess.isEmpty()) {
            reject(CloseReason.ACCESS, lostAccess);
        } else if (sessions.hasRevokedUser()) {
            reject(
                    CloseReason.ACCESS,
                    "its client user was deleted or has a new key, or access control was turned"
                            + " on");
        }
        return !isRejected;
    }

    /** Returns which limit the client has exceeded, or an empty string. */
    private String timeout(long nowNs) {
        if (listener == null) {
            return nowNs - acceptedNs > TimeUnit.MILLISECONDS.toNanos(HANDSHAKE_MS)
                    ? "it has not begun within " + HANDSHAKE_MS + " ms"
                    : "";
        }
        if (loggedIn() != null) {
            return "";
        }
        long stallMs = caller.memory().isResponseMemoryScarce() ? SCARCE_STALL_MS : STALL_MS;
        if (responses.isStalled(nowNs, stallMs) || unsent.isStalled(nowNs, stallMs)) {
            return "it has read nothing for " + stallMs + " ms";
        }
        if (responses.bytes() + unsent.bytes() > UNREAD_BYTES_MAX) {
            return "more than " + UNREAD_BYTES_MAX + " bytes of responses are unread";
        }
        if (requests.isStalled(nowNs, STALL_MS)) {
            return "it has completed no request for " + STALL_MS + " ms";
        }
        return nowNs - readNs > TimeUnit.MILLISECONDS.toNanos(IDLE_MS)
                ? "nothing received for " + IDLE_MS + " ms"
                : "";
    }

    /** Logs the reason and closes the connection. */
    void reject(CloseReason reason, String detail) {
        closer.reject(reason, detail);
    }

    /** Closes the socket without asking the plugin's handlers, which could delay that. */
    private void abort() {
        isRejected = true;
        if (context != null && channel.isOpen()) {
            context.close();
        }
        sessions.close();
    }

    /**
     * Asks the client to leave, and closes the connection if it has not after a while. Thread-safe.
     */
    void drain() {
        caller.loop().execute(this::beginDrain);
    }

    private void beginDrain() {
        if (client == null) {
            sendAway();
        } else {
            client.drain();
            client.afterCatchingUp(QueueClient.STOP_MS - DRAIN_MS - 1_000, this::sendAway);
        }
    }

    private void sendAway() {
        isDraining = true;
        caller.loop()
                .schedule(() -> closer.close(CloseReason.STOP), DRAIN_MS, TimeUnit.MILLISECONDS);
        notifyDrain();
    }

    private void notifyDrain() {
        if (listener != null && channel.isOpen()) {
            // The client is told first, so that it sends its next receive elsewhere.
            listener.onDrain();
            sessions.drain();
        }
    }

    /** Returns the id in the list of connections. Thread-safe. */
    String id() {
        return caller.meter().id();
    }

    /** Describes the connection as it was up to a second ago. Thread-safe. */
    OpenConnection describe(String protocol, ClientZones zones, long nowNs) {
        ConnectionMeter meter = caller.meter();
        InetAddress host = caller.address().getAddress();
        Sessions.Summary client = summary;
        return new OpenConnection(
                meter.id(),
                protocol,
                version,
                client.clientId(),
                client.user(),
                host.getHostAddress() + ":" + caller.address().getPort(),
                zones.of(null, host),
                usesTls,
                "",
                client.consumerGroups(),
                meter.openedAtMs(),
                meter.requestsPerSecond(nowNs),
                meter.bytesInPerSecond(nowNs),
                meter.bytesOutPerSecond(nowNs),
                sessions.certificate().presented());
    }

    /** Closes the connection for an operator. Thread-safe. */
    void disconnect() {
        caller.loop().execute(() -> closer.close(CloseReason.OPERATOR));
    }

    @Override
    public Authentication authentication() {
        return sessions.authentication();
    }

    @Override
    public boolean separatesNamespaces() {
        return setup.protocols().separatesNamespaces();
    }

    @Override
    public boolean reachesMaster() {
        return sessions.reachesMaster();
    }

    @Override
    public void describeClient(String text) {
        version = text.substring(0, Math.min(text.length(), VERSION_CHARS_MAX));
    }

    @Override
    public <T> T transport(Class<T> type) {
        if (type != Channel.class) {
            throw new IllegalArgumentException(
                    "The transport is the node's io.netty.channel.Channel, not "
                            + type.getName()
                            + " of the plugin");
        }
        return type.cast(channel);
    }

    @Override
    public <T> FrameReader readFrames(Class<T> type, Consumer<T> decoder) {
        if (type != ByteBuf.class) {
            throw new IllegalArgumentException(
                    "The buffer is the node's io.netty.buffer.ByteBuf, not " + type.getName());
        }
        return pace(in -> decoder.accept(type.cast(in))).reader;
    }

    @Override
    public void acceptWebSocket(WebSocketBinding binding) {
        if (client == null) {
            throw new IllegalStateException("A WebSocket needs readFrames");
        }
        WebSocketUpgrade upgrade =
                new WebSocketUpgrade(
                        binding,
                        sessions::requireKeys,
                        detail -> closer.announce(CloseReason.VIOLATION, detail));
        channel.pipeline().addBefore(Objects.requireNonNull(context).name(), null, upgrade);
    }

    private QueueClient pace(Consumer<ByteBuf> decoder) {
        QueueClient added = new QueueClient(caller, setup, counts, closer, decoder);
        client = added;
        if (isDraining) {
            added.drain();
        }
        channel.pipeline().addAfter(Objects.requireNonNull(context).name(), null, added);
        return added;
    }

    @Override
    public Executor executor() {
        return caller.loop();
    }

    @Override
    public ClientSession session(String clientId, @Nullable RequestSignature signature) {
        return sessions.session(clientId, signature);
    }

    @Override
    public QueueConnection queues(
            QueueLogin login, @Nullable RequestSignature signature, QueueListener events) {
        return (client == null ? pace(this::passDown) : client)
                .logIn(() -> sessions.logIn(signature), login, events);
    }

    /** The decoder of a plugin that has its own in the pipeline. */
    private void passDown(ByteBuf bytes) {
        if (client != null && bytes.isReadable() && client.reader.mayDecode(0)) {
            channel.pipeline()
                    .context(client)
                    .fireChannelRead(bytes.readBytes(bytes.readableBytes()));
        }
    }

    @Override
    public boolean reserveRequestBytes(long delta) {
        boolean isReserved = caller.memory().reserveRequestBytes(delta);
        if (isReserved) {
            requests.add(delta);
        }
        return isReserved;
    }

    @Override
    public void addResponseBytes(long delta) {
        if (client == null) {
            responses.add(delta);
            caller.memory().addResponseBytes(delta);
        } else {
            client.reader.outflow.addHeldByPlugin(delta);
        }
    }
}
