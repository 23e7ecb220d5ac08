package io.waystation.wire.net;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.channel.socket.SocketChannel;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;

/** A listening port whose connections' requests go to one handler. Methods: any thread. */
@SuppressWarnings("FutureReturnValueIgnored")
public final class RemotingServer implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(RemotingServer.class);
    private static final int BACKLOG = 1024;

    private final RequestHandler handler;
    private final RemotingOptions options;
    private final MemoryBudget budget;
    private final ConnectionLimit limit = ConnectionLimit.PROCESS;
    private final LogLimiter logLimiter = new LogLimiter();
    private final Set<Connection> connections = ConcurrentHashMap.newKeySet();
    private final Channel listener;
    private volatile boolean closed;

    private RemotingServer(
            InetSocketAddress address,
            IoThreads threads,
            RequestHandler handler,
            RemotingOptions options)
            throws IOException {
        this.handler = handler;
        this.options = options;
        budget = threads.budget();
        ChannelFuture bound = bootstrap(threads).bind(address).awaitUninterruptibly();
        if (!bound.isSuccess()) {
            throw new IOException("cannot listen on " + address, bound.cause());
        }
        listener = bound.channel();
    }

    /**
     * Listens until {@link #close}.
     *
     * @param address port 0 = choose one, see {@link #address}
     * @param threads stay the caller's; servers and clients may share them
     * @throws IOException if the address cannot be bound
     */
    public static RemotingServer start(
            InetSocketAddress address,
            IoThreads threads,
            RequestHandler handler,
            RemotingOptions options)
            throws IOException {
        return new RemotingServer(address, threads, handler, options);
    }

    private ServerBootstrap bootstrap(IoThreads threads) {
        int high = options.writeHighBytes();
        return new ServerBootstrap()
                .group(threads.group())
                .channel(SocketKind.BEST.server())
                .option(ChannelOption.SO_BACKLOG, BACKLOG)
                .option(ChannelOption.SO_REUSEADDR, true)
                .handler(new Admission())
                .childOption(ChannelOption.TCP_NODELAY, true)
                .childOption(
                        ChannelOption.WRITE_BUFFER_WATER_MARK,
                        new WriteBufferWaterMark(high / 2, high))
                .childHandler(
                        new ChannelInitializer<SocketChannel>() {
                            @Override
                            protected void initChannel(SocketChannel channel) {
                                accept(channel);
                            }
                        });
    }

    private void accept(SocketChannel channel) {
        if (closed || connections.size() >= options.connectionsMax()) {
            if (logLimiter.permits()) {
                LOG.warn(
                        "connection from {} refused: {} are open",
                        channel.remoteAddress(),
                        connections.size());
            }
            channel.close();
            return;
        }
        Connection connection = new Connection(channel, handler, options, logLimiter, budget);
        connections.add(connection);
        channel.closeFuture().addListener(done -> connections.remove(connection));
        channel.pipeline()
                .addLast(new ResetOnCrash(), new TlsDetector(connection, options), connection);
    }

    /** Where this server listens, with the port that was chosen. */
    public InetSocketAddress address() {
        return (InetSocketAddress) listener.localAddress();
    }

    public int connectionCount() {
        return connections.size();
    }

    /**
     * Closes the connections there are, after what was sent on them is written; does not wait. For
     * clients that shall look for another server, and may come back.
     */
    public void sendAway() {
        connections.forEach(Connection::close);
    }

    /**
     * Resets the connections to one local address, which is about to be removed from this machine.
     * Responses that the kernel cannot send at once are lost. Waits up to 3 s; must not be called
     * from an I/O thread.
     */
    public void resetConnectionsTo(InetAddress local) {
        Connection.endAll(
                connections.stream()
                        .filter(each -> each.isConnectedTo(local))
                        .collect(Collectors.toList()),
                Connection::reset);
    }

    /** Takes no more connections; those there are stay. */
    public void stopAccepting() {
        closed = true;
        listener.close().awaitUninterruptibly();
    }

    /**
     * Takes no more connections and closes those there are, after what was sent on them is written;
     * waits up to 3 s. Not from an I/O thread.
     */
    @Override
    public void close() {
        stopAccepting();
        Connection.endAll(connections, Connection::close);
    }

    /** Refuses on the accepting thread, so that a burst cannot pile up open descriptors. */
    private final class Admission extends ChannelInboundHandlerAdapter {
        @Override
        public void channelRead(ChannelHandlerContext context, Object accepted) {
            Channel channel = (Channel) accepted;
            if (limit.tryAcquire()) {
                channel.closeFuture().addListener(done -> limit.release());
                context.fireChannelRead(channel);
                return;
            }
            if (logLimiter.permits()) {
                LOG.warn(
                        "connection from {} refused: {}", channel.remoteAddress(), limit.refusal());
            }
            // The only way to close a channel that has no event loop yet.
            channel.unsafe().closeForcibly();
        }
    }
}
