package io.waystation.wire.net;

import io.netty.channel.IoHandlerFactory;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.epoll.EpollServerSocketChannel;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.ServerSocketChannel;
import io.netty.channel.socket.SocketChannel;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;

/**
 * The Netty transport implementation: native epoll or the JDK's NIO selector. Nodes ship with the
 * epoll library, which needs fewer system calls per message.
 */
final class NettyTransport {

    /** The epoll transport if it is available, otherwise NIO. */
    static final NettyTransport BEST = best();

    private final IoHandlerFactory handler;
    private final Class<? extends ServerSocketChannel> server;
    private final Class<? extends SocketChannel> client;

    private NettyTransport(
            IoHandlerFactory handler,
            Class<? extends ServerSocketChannel> server,
            Class<? extends SocketChannel> client) {
        this.handler = handler;
        this.server = server;
        this.client = client;
    }

    private static NettyTransport best() {
        try {
            if (Epoll.isAvailable()) {
                return new NettyTransport(
                        EpollIoHandler.newFactory(),
                        EpollServerSocketChannel.class,
                        EpollSocketChannel.class);
            }
        } catch (LinkageError e) {
            // The application's class path has no epoll transport, so fall back to NIO.
        }
        return new NettyTransport(
                NioIoHandler.newFactory(), NioServerSocketChannel.class, NioSocketChannel.class);
    }

    IoHandlerFactory handler() {
        return handler;
    }

    Class<? extends ServerSocketChannel> server() {
        return server;
    }

    Class<? extends SocketChannel> client() {
        return client;
    }
}
