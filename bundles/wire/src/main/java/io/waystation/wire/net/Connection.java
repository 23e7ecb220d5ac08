package io.waystation.wire.net;

import static java.util.Objects.requireNonNull;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.EventLoop;
import io.netty.handler.ssl.SslHandler;
import io.waystation.wire.Credentials;
import io.waystation.wire.FrameException;
import io.waystation.wire.RemotingCommand;
import io.waystation.wire.RequestCode;
import io.waystation.wire.ResponseCode;
import io.waystation.wire.WireException;
import io.waystation.wire.net.PendingCalls.PendingCall;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * The last handler of a connection's Netty pipeline, which decodes inbound frames and passes
 * outbound ones to its {@link FrameSender}. Unless stated otherwise, methods run on the
 * connection's I/O thread.
 */
@SuppressWarnings("FutureReturnValueIgnored")
final class Connection extends ChannelInboundHandlerAdapter implements AcceptedConnection {

    private static final Logger LOG = LoggerFactory.getLogger(RemotingChannel.class);
    private static final long CLOSE_NS = TimeUnit.SECONDS.toNanos(3);
    private static final int REMARK_CHARS_MAX = 256;

    /**
     * The bit in the pause mask that is set while the peer reads responses too slowly. Each bit is
     * one reason to pause reading from the socket, and reading resumes when no bit is set.
     */
    private static final int PEER_IS_SLOW = 1;

    private static final int OWNER_IS_BUSY = 2;
    private static final int NO_MEMORY = 4;

    private final Channel channel;
    private final EventLoop loop;
    private final RequestHandler handler;
    private final RemotingOptions options;
    private final LogLimiter logLimiter;
    private final FrameDecoder frameDecoder;
    private final PendingCalls calls;
    private final Watchdog watchdog;
    private final FlowControl flow;
    private final PeerIdentity peer;
    private final ConnectionMeter meter = new ConnectionMeter();
    private final Map<Class<?>, Object> attributes = new ConcurrentHashMap<>(4);
    private final List<Runnable> closeListeners = new ArrayList<>(2);

    /** Set on the I/O thread before the connection is published. */
    private @Nullable FrameSender sender;

    /** Takes all further bytes instead of the frame decoder, if it is set. */
    private @Nullable NumberReader numbers;

    private volatile boolean closed;
    private boolean reading;
    private boolean hasReceivedNothing = true;
    private int pauses;
    private boolean isPlaintext;

    Connection(
            Channel channel,
            RequestHandler handler,
            RemotingOptions options,
            LogLimiter logLimiter,
            MemoryBudget budget) {
        this.channel = channel;
        this.handler = handler;
        this.options = options;
        this.logLimiter = logLimiter;
        loop = channel.eventLoop();
        frameDecoder = new FrameDecoder(options.frameBytesMax(), this::dispatch);
        calls = new PendingCalls(options.callsMax(), loop);
        watchdog = new Watchdog(this, channel, options, budget);
        flow = new FlowControl(this, loop, budget);
        peer = new PeerIdentity(this, channel, options, logLimiter, watchdog);
    }

    @Override
    public void handlerAdded(ChannelHandlerContext context) {
        sender =
                new FrameSender(
                        this,
                        channel,
                        options,
                        calls,
                        new WriteBatch(context, flow, watchdog, meter));
        watchdog.start();
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        ByteBuf in = (ByteBuf) message;
        reading = true;
        hasReceivedNothing = false;
        int length = in.readableBytes();
        meter.countReceived(length);
        try {
            enforceTls();
            if (!closed) {
                if (numbers == null) {
                    frameDecoder.read(context.alloc(), in);
                } else {
                    numbers.add(in);
                }
                watchdog.received(length, frameDecoder.partialBytes() > 0);
                flow.received(frameDecoder.partialBytes());
            }
        } catch (FrameException e) {
            // Responses to the requests before the malformed frame are still valid, so send them
            // first.
            flush();
            reject(e.getMessage());
        } finally {
            in.release();
            if (closed) {
                // A request handler may have closed the connection during this read. Release any
                // partial frame that the decoder has buffered since.
                frameDecoder.release();
            }
        }
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext context) {
        reading = false;
        flush();
        if (numbers != null) {
            numbers.pause();
        }
    }

    @Override
    public NumberReader readNumbers() {
        numbers = new NumberReader(this);
        return numbers;
    }

    void acceptedAsPlaintext() {
        isPlaintext = true;
        declarePlaintext();
    }

    /** Declares that the pipeline has no TLS handler, and will not get one. */
    void declarePlaintext() {
        requireNonNull(sender).declarePlaintext();
    }

    void enforceTls() {
        if (isPlaintext && options.tlsMode() == TlsMode.ENFORCING) {
            // No warning: the nodes' own clients reconnect with TLS. Others get one when they
            // reconnect without.
            if (!closed && logLimiter.permits()) {
                LOG.info(
                        "plaintext connection from {} closed: TLS is now enforced",
                        remoteAddress());
            }
            end();
        }
    }

    private void dispatch(RemotingCommand command) {
        watchdog.frameReceived();
        flow.frameReceived();
        if (closed) {
            command.release();
        } else if (command.isResponse()) {
            calls.complete(command);
        } else {
            meter.countRequest();
            serve(command);
        }
    }

    /**
     * Runs the request handler and catches every failure, so that one request cannot affect the I/O
     * thread's other connections.
     */
    private void serve(RemotingCommand request) {
        try {
            if (peer.admits(request)) {
                handler.handle(this, request);
            }
        } catch (WireException e) {
            if (logLimiter.permits()) {
                LOG.warn(
                        "{} from {} refused with {}: {}",
                        RequestCode.describe(request.code()),
                        remoteAddress(),
                        ResponseCode.describe(e.responseCode()),
                        e.getMessage());
            }
            respond(request.response(e.responseCode(), remark(String.valueOf(e.getMessage()))));
        } catch (Throwable e) {
            logFailure(request, e);
            respond(request.response(ResponseCode.SYSTEM_ERROR, remark("system error: " + e)));
        } finally {
            request.release();
        }
    }

    void recheckPeer() {
        peer.recheck();
    }

    private void logFailure(RemotingCommand request, Throwable e) {
        StackTraceElement[] stack = e.getStackTrace();
        if (logLimiter.permits()) {
            LOG.error(
                    "{} from {} failed: {} at {}",
                    RequestCode.describe(request.code()),
                    remoteAddress(),
                    e,
                    stack.length == 0 ? "?" : stack[0]);
        }
        LOG.debug("stack trace of the failure", e);
    }

    private static String remark(String text) {
        return text.length() <= REMARK_CHARS_MAX ? text : text.substring(0, REMARK_CHARS_MAX);
    }

    /** Logs the reason and closes the connection. */
    void reject(@Nullable String reason) {
        if (!closed && logLimiter.permits()) {
            LOG.warn("connection from {} closed: {}", remoteAddress(), reason);
        }
        end();
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        end();
    }

    @Override
    public void handlerRemoved(ChannelHandlerContext context) {
        end();
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        if (cause instanceof IOException) {
            LOG.debug("connection from {} failed: {}", remoteAddress(), cause.toString());
            end();
        } else {
            reject(String.valueOf(cause));
        }
    }

    private void end() {
        if (closed) {
            return;
        }
        closed = true;
        watchdog.stop();
        flow.close();
        channel.close();
        frameDecoder.release();
        if (sender != null) {
            sender.close();
        }
        calls.failAll(
                hasReceivedNothing && !usesTls()
                        ? "connection closed before any response (the server may require TLS)"
                        : "connection closed");
        for (Runnable listener : closeListeners) {
            runGuarded(listener);
        }
        closeListeners.clear();
        attributes.clear();
    }

    private void runGuarded(Runnable listener) {
        try {
            listener.run();
        } catch (RuntimeException e) {
            LOG.error("close listener of {} failed", remoteAddress(), e);
        }
    }

    @Override
    public void respond(RemotingCommand response) {
        if (response.isOneWay()) {
            response.release();
        } else {
            send(response, null);
        }
    }

    @Override
    public void sendOneWay(RemotingCommand request) {
        sign(request);
        send(request.asOneWay(), null);
    }

    private void sign(RemotingCommand request) {
        Optional<Credentials> keys = options.credentials().get();
        if (keys.isPresent()) {
            keys.get().sign(request);
        }
    }

    @Override
    public CompletableFuture<RemotingCommand> call(RemotingCommand request, long timeoutMs) {
        sign(request);
        long timeoutNs = TimeUnit.MILLISECONDS.toNanos(timeoutMs);
        PendingCall call = new PendingCall(System.nanoTime() + timeoutNs);
        if (calls.reserve()) {
            send(request, call);
        } else {
            request.release();
            String message = options.callsMax() + " calls are in flight on this connection";
            call.fail(CallException.Reason.OVERLOADED, message);
        }
        return call.future;
    }

    /** Adds a command to the current read's write batch, or queues it. Thread-safe. */
    private void send(RemotingCommand command, @Nullable PendingCall call) {
        FrameSender out = sender;
        if (out == null) {
            FrameSender.drop(command, call);
        } else if (loop.inEventLoop() && reading && !out.wouldOvertake(command)) {
            out.write(command, call);
        } else {
            out.enqueue(command, call);
        }
    }

    private void flush() {
        if (sender != null) {
            sender.flush();
        }
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext context) {
        pause(PEER_IS_SLOW, !channel.isWritable());
    }

    private void pause(int reason, boolean on) {
        if (reason == OWNER_IS_BUSY) {
            watchdog.throttled();
        }
        pauses = on ? pauses | reason : pauses & ~reason;
        channel.config().setAutoRead(pauses == 0);
    }

    /** Pauses reading from the socket while buffer memory is exhausted, or resumes it. */
    void throttle(boolean on) {
        if (on) {
            watchdog.throttled();
        }
        if (on != ((pauses & NO_MEMORY) != 0)) {
            pause(NO_MEMORY, on);
        }
    }

    @Override
    public FlowControl flow() {
        return flow;
    }

    boolean isPausedByOwner() {
        return (pauses & OWNER_IS_BUSY) != 0;
    }

    boolean isPaused() {
        return pauses != 0;
    }

    @Override
    public void pauseReading() {
        onLoop(() -> pause(OWNER_IS_BUSY, true));
    }

    @Override
    public void resumeReading() {
        onLoop(() -> pause(OWNER_IS_BUSY, false));
    }

    /** Runs a task on the I/O thread, unless that is shutting down. Thread-safe. */
    void onLoop(Runnable task) {
        if (loop.inEventLoop()) {
            task.run();
        } else if (!loop.isShuttingDown()) {
            loop.execute(task);
        }
    }

    // The methods below are thread-safe.

    @Override
    public InetSocketAddress remoteAddress() {
        InetSocketAddress client = peer.relayedClient();
        return client == null ? ProxyHeader.clientOf(channel) : client;
    }

    @Override
    public InetSocketAddress localAddress() {
        return (InetSocketAddress) channel.localAddress();
    }

    @Override
    public ConnectionMeter meter() {
        return meter;
    }

    @Override
    public boolean usesTls() {
        return channel.pipeline().get(SslHandler.class) != null;
    }

    @Override
    public boolean isRelayed() {
        return peer.relayedClient() != null;
    }

    @Override
    public String certificateUser() {
        return peer.user();
    }

    @Override
    public boolean isOpen() {
        return !closed;
    }

    @Override
    public boolean isWritable() {
        return channel.isWritable();
    }

    @Override
    public <T> @Nullable T attribute(Class<T> type) {
        return type.cast(attributes.get(type));
    }

    @Override
    public <T> void attach(Class<T> type, T value) {
        attributes.put(type, type.cast(value));
    }

    @Override
    public void onClose(Runnable listener) {
        onLoop(() -> {
            if (closed) {
                runGuarded(listener);
            } else {
                closeListeners.add(listener);
            }
        });
    }

    @Override
    public void close() {
        onLoop(() -> {
            flush();
            watchdog.closeSoon();
            channel.writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(ChannelFutureListener.CLOSE);
        });
    }

    boolean isConnectedTo(InetAddress local) {
        return channel.isActive() && localAddress().getAddress().equals(local);
    }

    /** Flushes a connection that a server has accepted, and closes it with a TCP reset. */
    void reset() {
        onLoop(() -> {
            flush();
            ResetOnCrash.reset(channel);
        });
    }

    EventLoop eventLoop() {
        return loop;
    }

    /** Closes or resets the connections, and waits up to 3 s until all are closed. */
    static void endAll(Collection<Connection> connections, Consumer<Connection> ending) {
        connections.forEach(ending);
        long deadlineNs = System.nanoTime() + CLOSE_NS;
        for (Connection connection : connections) {
            long leftNs = deadlineNs - System.nanoTime();
            connection.channel.closeFuture().awaitUninterruptibly(leftNs, TimeUnit.NANOSECONDS);
        }
    }

    @Override
    public String toString() {
        return "channel " + remoteAddress();
    }
}
