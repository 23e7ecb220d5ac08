package io.waystation.wire.net;

import io.netty.bootstrap.Bootstrap;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.channel.socket.SocketChannel;
import io.netty.handler.ssl.SslContext;
import io.netty.util.AttributeKey;

import java.net.InetSocketAddress;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Opens channels to servers; it keeps none in store and opens none again. Requests that a server
 * sends go to the handler. Methods: any thread.
 */
@SuppressWarnings("FutureReturnValueIgnored")
public final class RemotingClient implements AutoCloseable {

    /** Of a channel; its pipeline is empty when the server has closed it at once. */
    private static final AttributeKey<Connection> CONNECTION =
            AttributeKey.valueOf(RemotingClient.class, "connection");

    private final IoThreads threads;
    private final RequestHandler handler;
    private final RemotingOptions options;
    private final LogLimiter logLimiter = new LogLimiter();
    private final Set<Connection> connections = ConcurrentHashMap.newKeySet();

    /** A client's memory is limited by the calls that it has in flight. */
    private final MemoryBudget unlimited = new MemoryBudget(Long.MAX_VALUE);

    private volatile boolean closed;

    /**
     * @param threads stay the caller's
     * @param handler for requests from servers
     */
    public RemotingClient(IoThreads threads, RequestHandler handler, RemotingOptions options) {
        this.threads = threads;
        this.handler = handler;
        this.options = options;
    }

    /**
     * Opens a connection; fails with {@link CallException} if there is none in time. The future is
     * completed on the I/O thread.
     */
    public CompletableFuture<RemotingChannel> connect(InetSocketAddress address, int timeoutMs) {
        CompletableFuture<RemotingChannel> opened = new CompletableFuture<>();
        ChannelFuture connecting = bootstrap(address, timeoutMs).connect(address);
        connecting.addListener(
                done -> {
                    Connection connection = connecting.channel().attr(CONNECTION).get();
                    if (done.isSuccess() && connection != null && !closed) {
                        opened.complete(connection);
                    } else {
                        connecting.channel().close();
                        String cause = closed ? "client is closed" : String.valueOf(done.cause());
                        CallException failure =
                                new CallException(
                                        CallException.Reason.NOT_CONNECTED, address + ": " + cause);
                        failure.initCause(done.cause());
                        opened.completeExceptionally(failure);
                    }
                });
        return opened;
    }

    private Bootstrap bootstrap(InetSocketAddress address, int timeoutMs) {
        int high = options.writeHighBytes();
        return new Bootstrap()
                .group(threads.group())
                .channel(SocketKind.BEST.client())
                .option(ChannelOption.TCP_NODELAY, true)
                .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, timeoutMs)
                .option(
                        ChannelOption.WRITE_BUFFER_WATER_MARK,
                        new WriteBufferWaterMark(high / 2, high))
                .handler(
                        new ChannelInitializer<SocketChannel>() {
                            @Override
                            protected void initChannel(SocketChannel channel) {
                                initialize(channel, address);
                            }
                        });
    }

    private void initialize(SocketChannel channel, InetSocketAddress address) {
        SslContext tls = options.sslContext();
        if (tls != null) {
            String host = address.getHostString();
            channel.pipeline().addLast(tls.newHandler(channel.alloc(), host, address.getPort()));
        }
        Connection connection = new Connection(channel, handler, options, logLimiter, unlimited);
        channel.attr(CONNECTION).set(connection);
        connections.add(connection);
        channel.closeFuture().addListener(done -> connections.remove(connection));
        channel.pipeline().addLast(connection);
    }

    /** Closes all channels; waits up to 3 s. Not from an I/O thread. */
    @Override
    public void close() {
        closed = true;
        Connection.closeAll(connections);
    }
}
