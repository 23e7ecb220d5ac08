package io.waystation.gateway.port;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.ssl.SslHandler;

import java.util.List;

import javax.net.ssl.SSLEngine;

/**
 * The first handler of a new connection. It detects TLS from the first byte, as the node's other
 * client ports do, and passes the connection to its plugin before any decrypted byte.
 */
@SuppressWarnings("FutureReturnValueIgnored")
final class Handshake extends ByteToMessageDecoder {
    private static final int TLS_HANDSHAKE = 0x16;

    /** How long a client that does not read can delay the closing of its connection. */
    static final long CLOSE_NOTIFY_MS = 250;

    private final PortTls tls;
    private final List<String> applicationProtocols;
    private final PluginConnection connection;
    private boolean isDetected;

    Handshake(PortTls tls, List<String> applicationProtocols, PluginConnection connection) {
        this.tls = tls;
        this.applicationProtocols = applicationProtocols;
        this.connection = connection;
    }

    @Override
    protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) {
        if (isDetected) {
            return;
        }
        isDetected = true;
        if (in.getUnsignedByte(in.readerIndex()) != TLS_HANDSHAKE) {
            connection.open(null);
            context.pipeline().remove(this);
            return;
        }
        // The certificate may have to be created first, and the client must not fill memory
        // meanwhile.
        context.channel().config().setAutoRead(false);
        tls.engine(applicationProtocols)
                .whenCompleteAsync(
                        (engine, failure) -> {
                            if (failure != null) {
                                connection.reject(
                                        CloseReason.ACCESS,
                                        "there is no certificate: " + failure.getMessage());
                            } else if (context.channel().isOpen()) {
                                secure(context, engine);
                            }
                        },
                        context.executor());
    }

    private void secure(ChannelHandlerContext context, SSLEngine engine) {
        SslHandler handler = new SslHandler(engine);
        handler.setCloseNotifyFlushTimeoutMillis(CLOSE_NOTIFY_MS);
        handler.handshakeFuture()
                .addListener(done -> {
                    if (done.isSuccess()) {
                        connection.open(engine);
                    }
                });
        context.pipeline().replace(this, "tls", handler);
        context.channel().config().setAutoRead(true);
    }

    /** Does not request more data, which the superclass does even while reading is paused. */
    @Override
    public void channelReadComplete(ChannelHandlerContext context) {
        context.fireChannelReadComplete();
    }
}
