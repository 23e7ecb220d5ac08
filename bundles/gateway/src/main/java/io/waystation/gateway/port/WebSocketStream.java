package io.waystation.gateway.port;

import static io.waystation.gateway.port.WebSocketFragmenter.FRAGMENT_BYTES_MAX;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.handler.codec.http.websocketx.BinaryWebSocketFrame;
import io.netty.handler.codec.http.websocketx.CloseWebSocketFrame;
import io.netty.handler.codec.http.websocketx.ContinuationWebSocketFrame;
import io.netty.handler.codec.http.websocketx.CorruptedWebSocketFrameException;
import io.netty.handler.codec.http.websocketx.PingWebSocketFrame;
import io.netty.handler.codec.http.websocketx.PongWebSocketFrame;
import io.netty.handler.codec.http.websocketx.TextWebSocketFrame;
import io.netty.handler.codec.http.websocketx.WebSocket13FrameDecoder;
import io.netty.handler.codec.http.websocketx.WebSocket13FrameEncoder;
import io.netty.handler.codec.http.websocketx.WebSocketCloseStatus;
import io.netty.handler.codec.http.websocketx.WebSocketDecoderConfig;
import io.netty.handler.codec.http.websocketx.WebSocketFrame;
import io.netty.util.concurrent.Future;

import org.jspecify.annotations.Nullable;

import java.nio.channels.ClosedChannelException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Presents a WebSocket to the later handlers as a socket. The payloads of the client's messages are
 * one stream of bytes, and its close frame is the end of that stream. Each write is one message.
 * Confined to the connection's thread.
 */
@SuppressWarnings("FutureReturnValueIgnored")
final class WebSocketStream extends ChannelDuplexHandler {
    private static final WebSocketDecoderConfig DECODING =
            WebSocketDecoderConfig.newBuilder()
                    .maxFramePayloadLength(FRAGMENT_BYTES_MAX)
                    .closeOnProtocolViolation(false)
                    .build();

    private final boolean prefersText;
    private final Consumer<String> onViolation;
    private boolean hasInputEnded;
    private boolean isWritingPong;
    private byte @Nullable [] unansweredPing;

    /** The write of the node's close frame, which no message may follow. */
    private @Nullable ChannelFuture closeFrame;

    private WebSocketStream(boolean prefersText, Consumer<String> onViolation) {
        this.prefersText = prefersText;
        this.onViolation = onViolation;
    }

    /** Adds the handlers of an open WebSocket. */
    static void addAfter(
            ChannelHandlerContext context, boolean prefersText, Consumer<String> onViolation) {
        List<ChannelHandler> handlers =
                List.of(
                        new WebSocket13FrameEncoder(false),
                        new WebSocketFragmenter(),
                        new WebSocket13FrameDecoder(DECODING),
                        new WebSocketStream(prefersText, onViolation));
        handlers.reversed()
                .forEach(each -> context.pipeline().addAfter(context.name(), null, each));
    }

    /** Writes the close frame if the channel carries a WebSocket, and leaves the socket open. */
    static ChannelFuture endOutput(Channel channel) {
        ChannelHandlerContext context = channel.pipeline().context(WebSocketStream.class);
        return context != null && context.handler() instanceof WebSocketStream stream
                ? stream.writeClose(context, WebSocketCloseStatus.NORMAL_CLOSURE)
                : channel.newSucceededFuture();
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        WebSocketFrame frame = (WebSocketFrame) message;
        try {
            switch (frame) {
                case WebSocketFrame _ when hasInputEnded -> {}
                case CloseWebSocketFrame _ -> end(context, WebSocketCloseStatus.NORMAL_CLOSURE);
                case PingWebSocketFrame _ -> {
                    unansweredPing = ByteBufUtil.getBytes(frame.content());
                    answerPing(context);
                }
                case PongWebSocketFrame _ -> {}
                case WebSocketFrame _ when !frame.content().isReadable() -> {}
                default -> context.fireChannelRead(frame.content().retain());
            }
        } finally {
            frame.release();
        }
    }

    /** Only the latest ping needs an answer, so a client that does not read collects none. */
    private void answerPing(ChannelHandlerContext context) {
        byte[] ping = unansweredPing;
        if (ping != null && !isWritingPong && closeFrame == null) {
            unansweredPing = null;
            isWritingPong = true;
            context.writeAndFlush(new PongWebSocketFrame(Unpooled.wrappedBuffer(ping)))
                    .addListener(_ -> {
                        isWritingPong = false;
                        answerPing(context);
                    });
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        if (!(cause instanceof CorruptedWebSocketFrameException violation)) {
            context.fireExceptionCaught(cause);
        } else if (!hasInputEnded) {
            onViolation.accept("it has violated the WebSocket protocol: " + cause.getMessage());
            end(context, violation.closeStatus());
        }
    }

    /** What the client has sent until now is still handled, as after the end of a TCP stream. */
    private void end(ChannelHandlerContext context, WebSocketCloseStatus status) {
        hasInputEnded = true;
        writeClose(context, status);
        context.fireUserEventTriggered(ChannelInputShutdownEvent.INSTANCE);
    }

    @Override
    public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
        if (!(message instanceof ByteBuf bytes) || !bytes.isReadable()) {
            context.write(message, promise);
            return;
        }
        if (closeFrame == null) {
            writeMessage(context, bytes, promise);
        } else {
            // A message that is acknowledged by writing it must stay in its queue.
            promise.tryFailure(new ClosedChannelException());
        }
        bytes.release();
    }

    /** Some clients limit a frame to 64 KiB. A browser fails on text that is not UTF-8. */
    private void writeMessage(ChannelHandlerContext context, ByteBuf bytes, ChannelPromise done) {
        boolean isText = prefersText && ByteBufUtil.isText(bytes, StandardCharsets.UTF_8);
        for (boolean isFirst = true; bytes.isReadable(); isFirst = false) {
            ByteBuf part =
                    bytes.readRetainedSlice(Math.min(bytes.readableBytes(), FRAGMENT_BYTES_MAX));
            boolean isLast = !bytes.isReadable();
            WebSocketFrame frame;
            if (!isFirst) {
                frame = new ContinuationWebSocketFrame(isLast, 0, part);
            } else if (isText) {
                frame = new TextWebSocketFrame(isLast, 0, part);
            } else {
                frame = new BinaryWebSocketFrame(isLast, 0, part);
            }
            context.write(frame, isLast ? done : context.newPromise());
        }
    }

    @Override
    public void close(ChannelHandlerContext context, ChannelPromise promise) {
        Future<?> deadline =
                context.executor()
                        .schedule(
                                () -> context.close(),
                                Handshake.CLOSE_NOTIFY_MS,
                                TimeUnit.MILLISECONDS);
        writeClose(context, WebSocketCloseStatus.NORMAL_CLOSURE)
                .addListener(_ -> {
                    deadline.cancel(false);
                    context.close(promise);
                });
    }

    private ChannelFuture writeClose(ChannelHandlerContext context, WebSocketCloseStatus status) {
        if (closeFrame == null) {
            // The flush can complete earlier writes, whose listeners may write again.
            closeFrame = context.write(new CloseWebSocketFrame(status));
            context.flush();
        }
        return closeFrame;
    }
}
