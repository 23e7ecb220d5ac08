package io.waystation.wire.net;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;

import java.util.List;

/**
 * Detects TLS from a connection's first byte. A TLS handshake starts with 0x16. A plaintext frame
 * never does, because its length field would then exceed 369 MB. After the first byte, the detector
 * replaces itself with a TLS handler or removes itself.
 */
final class TlsDetector extends ByteToMessageDecoder {

    private static final int TLS_HANDSHAKE = 0x16;

    private final Connection connection;
    private final RemotingOptions options;

    TlsDetector(Connection connection, RemotingOptions options) {
        this.connection = connection;
        this.options = options;
    }

    @Override
    protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) {

        if (in.getUnsignedByte(in.readerIndex()) != TLS_HANDSHAKE) {
            if (options.tlsMode() == TlsMode.ENFORCING) {
                refuse(in, "it uses plaintext, and TLS is enforced");
            } else {
                connection.acceptedAsPlaintext();
                context.pipeline().remove(this);
            }
        } else if (options.tlsMode() == TlsMode.DISABLED) {
            refuse(in, "it requests TLS, which is disabled on this port");
        } else {
            context.pipeline().replace(this, "tls", options.serverTls(context.alloc()));
        }
    }

    private void refuse(ByteBuf in, String reason) {
        in.skipBytes(in.readableBytes());
        connection.reject(reason);
    }
}
