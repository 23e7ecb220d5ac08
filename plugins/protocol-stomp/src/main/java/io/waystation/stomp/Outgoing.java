package io.waystation.stomp;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.waystation.spi.protocol.ProtocolException;

import java.nio.channels.ClosedChannelException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Writes frames to the client. Those of one turn of the thread share a write to the socket. */
@SuppressWarnings("FutureReturnValueIgnored")
final class Outgoing {
    private final Channel channel;
    private Version version = Version.V1_0;
    private boolean isClosed;

    Outgoing(Channel channel) {
        this.channel = channel;
    }

    Version version() {
        return version;
    }

    void setVersion(Version negotiated) {
        version = negotiated;
    }

    /** Throws a {@link ProtocolException} if the frame cannot be encoded. */
    ChannelFuture write(Frame frame) {
        return write(
                frame.encode(
                        frame.command.equals("CONNECTED") ? Version.V1_0 : version,
                        channel.alloc()));
    }

    void writeHeartbeat() {
        write(Unpooled.wrappedBuffer(new byte[] {'\n'}));
    }

    /** Completes when the socket has taken all earlier frames, or has closed. */
    CompletionStage<Void> written() {
        CompletableFuture<Void> result = new CompletableFuture<>();
        channel.writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(_ -> result.complete(null));
        return result;
    }

    /** Closes the socket after what has been written. */
    void close() {
        write(Unpooled.EMPTY_BUFFER).addListener(ChannelFutureListener.CLOSE);
        isClosed = true;
    }

    private ChannelFuture write(ByteBuf bytes) {
        if (isClosed) {
            bytes.release();
            return channel.newFailedFuture(new ClosedChannelException());
        }
        return channel.writeAndFlush(bytes);
    }
}
