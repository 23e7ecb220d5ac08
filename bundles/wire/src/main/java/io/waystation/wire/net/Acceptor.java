package io.waystation.wire.net;

import io.netty.bootstrap.Bootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.socket.nio.NioServerSocketChannel;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.net.InetSocketAddress;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * A listening socket for a protocol other than remoting, within the process's connection limit.
 * Thread-safe; no method blocks.
 */
@SuppressWarnings("FutureReturnValueIgnored")
public final class Acceptor implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Acceptor.class);
    private static final int BACKLOG = 1024;

    private final Channel listener;

    private Acceptor(Channel listener) {
        this.listener = listener;
    }

    /**
     * Binds an address. The future fails if that is not possible.
     *
     * @param loop the thread that accepts
     * @param connections receives each accepted channel on that thread, and must register it with
     *     an event loop. The channel is closed if it throws
     */
    public static CompletableFuture<Acceptor> open(
            InetSocketAddress address, EventLoop loop, Consumer<Channel> connections) {
        ChannelFuture binding =
                new Bootstrap()
                        .group(loop)
                        .channel(NioServerSocketChannel.class)
                        .option(ChannelOption.SO_BACKLOG, BACKLOG)
                        .option(ChannelOption.SO_REUSEADDR, true)
                        .handler(
                                new ChannelInitializer<Channel>() {
                                    @Override
                                    protected void initChannel(Channel channel) {
                                        channel.pipeline()
                                                .addLast(
                                                        new Admission(new LogLimiter()),
                                                        new HandOver(connections));
                                    }
                                })
                        .bind(address);
        CompletableFuture<Acceptor> opened = new CompletableFuture<>();
        binding.addListener(done -> {
            if (done.isSuccess()) {
                opened.complete(new Acceptor(binding.channel()));
            } else {
                opened.completeExceptionally(done.cause());
            }
        });
        return opened;
    }

    /** Returns the bound address, with the actual port. */
    public InetSocketAddress address() {
        return (InetSocketAddress) listener.localAddress();
    }

    /** Stops or resumes accepting. Meanwhile the operating system queues new connections. */
    public void setPaused(boolean isPaused) {
        listener.config().setAutoRead(!isPaused);
    }

    /** Closes the socket. Accepted connections stay open. */
    @Override
    public void close() {
        listener.close();
    }

    private static final class HandOver extends ChannelInboundHandlerAdapter {
        private final Consumer<Channel> connections;

        HandOver(Consumer<Channel> connections) {
            this.connections = connections;
        }

        @Override
        public void channelRead(ChannelHandlerContext context, Object accepted) {
            Channel channel = (Channel) accepted;
            try {
                connections.accept(channel);
            } catch (RuntimeException e) {
                LOG.warn("connection from {} refused: {}", channel.remoteAddress(), e.toString());
                // Only a registered channel completes its close future, which releases its slot.
                context.channel()
                        .eventLoop()
                        .register(channel)
                        .addListener(done -> channel.close());
            }
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            LOG.warn("Failed to accept a connection: {}", cause.toString());
            // The usual cause is a lack of file descriptors, so an immediate retry would spin.
            Channel channel = context.channel();
            channel.config().setAutoRead(false);
            channel.eventLoop()
                    .schedule(() -> channel.config().setAutoRead(true), 1, TimeUnit.SECONDS);
        }
    }
}
