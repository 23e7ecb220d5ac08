package io.waystation.wire.health;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;

import java.util.List;
import java.util.regex.Pattern;

/**
 * Answers one HTTP request and closes the connection, or removes itself if the connection starts
 * with anything else. No frame starts with {@code GET}, because its length would exceed 1 GB.
 * Confined to the connection's I/O thread.
 */
@SuppressWarnings("FutureReturnValueIgnored")
final class HealthCheckDetector extends ByteToMessageDecoder {
    static final int REQUEST_BYTES_MAX = 4_096;

    private static final String START = "GET ";
    private static final Pattern TARGET_END = Pattern.compile("[\\s?]");

    private final HealthCheck check;
    private boolean isAnswered;

    HealthCheckDetector(HealthCheck check) {
        this.check = check;
    }

    @Override
    protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) {
        if (!isAnswered) {
            String start = text(in, START.length());
            if (start.equals(START)) {
                read(context, text(in, REQUEST_BYTES_MAX));
            } else if (!START.startsWith(start)) {
                context.pipeline().remove(this);
            }
        }
        if (isAnswered) {
            in.skipBytes(in.readableBytes());
        }
    }

    /** Waits for the whole request, because closing with unread bytes would reset the response. */
    private void read(ChannelHandlerContext context, String received) {
        if (received.contains("\n\r\n") || received.contains("\n\n")) {
            isAnswered = true;
            String target = TARGET_END.split(received.substring(START.length()), 2)[0];
            check.respond(target, received.contains(HealthCheck.FROM_NODE))
                    .thenAccept(response -> send(context, response));
        } else if (received.length() == REQUEST_BYTES_MAX) {
            isAnswered = true;
            send(
                    context,
                    check.response(
                            "431 Request Header Fields Too Large",
                            "A request may have " + REQUEST_BYTES_MAX + " bytes"));
        }
    }

    private static String text(ByteBuf in, int bytesMax) {
        return in.toString(in.readerIndex(), Math.min(in.readableBytes(), bytesMax), ISO_8859_1);
    }

    private static void send(ChannelHandlerContext context, String response) {
        context.writeAndFlush(Unpooled.copiedBuffer(response, ISO_8859_1))
                .addListener(ChannelFutureListener.CLOSE);
    }
}
