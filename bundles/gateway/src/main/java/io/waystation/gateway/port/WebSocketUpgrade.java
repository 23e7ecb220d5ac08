package io.waystation.gateway.port;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpRequestDecoder;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.util.concurrent.Future;
import io.waystation.spi.protocol.WebSocketBinding;

import org.jspecify.annotations.Nullable;

import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Tells an HTTP request from the plugin's own protocol by a client's first bytes, and answers the
 * opening handshake of a WebSocket (RFC 6455, section 4.2). Any other request ends the connection,
 * and none of its bytes reaches the plugin. Confined to the connection's thread.
 */
@SuppressWarnings("FutureReturnValueIgnored")
final class WebSocketUpgrade extends ByteToMessageDecoder {
    /** A browser sends the cookies of all applications on the same host. */
    static final int REQUEST_BYTES_MAX = 32 << 10;

    static final int REQUEST_SECONDS = 10;

    private static final int METHOD_BYTES_MAX = 16;
    private static final String ACCEPT_SUFFIX = "258EAFA5-E914-47DA-95CA-C5AB0DC85B11";

    private enum State {
        DETECTING,
        READING_REQUEST,
        REFUSED
    }

    private final WebSocketBinding binding;
    private final Runnable onOrigin;
    private final Consumer<String> onViolation;
    private State state = State.DETECTING;
    private int searchedBytes;
    private @Nullable Future<?> deadline;

    /**
     * Creates the handler.
     *
     * @param onOrigin runs before the plugin gets a byte, if the client may be a web page
     * @param onViolation learns why the connection is about to be closed
     */
    WebSocketUpgrade(WebSocketBinding binding, Runnable onOrigin, Consumer<String> onViolation) {
        this.binding = binding;
        this.onOrigin = onOrigin;
        this.onViolation = onViolation;
    }

    @Override
    protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) {
        switch (state) {
            case DETECTING -> detect(context, in);
            case READING_REQUEST -> readRequest(context, in);
            case REFUSED -> in.skipBytes(in.readableBytes());
        }
    }

    /** A request begins with capital letters and a space. */
    private void detect(ChannelHandlerContext context, ByteBuf in) {
        int end = in.forEachByte(letter -> letter >= 'A' && letter <= 'Z');
        if (end > in.readerIndex() && in.getByte(end) == ' ') {
            state = State.READING_REQUEST;
            String late = "The request was not complete within " + REQUEST_SECONDS + " s";
            deadline =
                    context.executor()
                            .schedule(
                                    () -> refuse(context, HttpResponseStatus.REQUEST_TIMEOUT, late),
                                    REQUEST_SECONDS,
                                    TimeUnit.SECONDS);
            readRequest(context, in);
        } else if (end >= 0 || in.readableBytes() > METHOD_BYTES_MAX) {
            context.pipeline().remove(this);
        }
    }

    /** Parses only a complete head, because parsed headers take many times their size. */
    private void readRequest(ChannelHandlerContext context, ByteBuf in) {
        int limit = Math.min(in.readableBytes(), REQUEST_BYTES_MAX);
        while (searchedBytes < limit) {
            int index = in.readerIndex() + searchedBytes++;
            // The method and its space precede the first line feed.
            if (in.getByte(index) == '\n'
                    && in.getByte(index - (in.getByte(index - 1) == '\r' ? 2 : 1)) == '\n') {
                answer(context, parse(in.readRetainedSlice(searchedBytes)));
                return;
            }
        }
        if (searchedBytes == REQUEST_BYTES_MAX) {
            refuse(
                    context,
                    HttpResponseStatus.REQUEST_HEADER_FIELDS_TOO_LARGE,
                    "The request exceeds " + REQUEST_BYTES_MAX + " bytes");
        }
    }

    private static @Nullable HttpRequest parse(ByteBuf head) {
        EmbeddedChannel parser =
                new EmbeddedChannel(
                        new HttpRequestDecoder(
                                new HttpDecoderConfig()
                                        .setMaxInitialLineLength(REQUEST_BYTES_MAX)
                                        .setMaxHeaderSize(REQUEST_BYTES_MAX)));
        parser.writeInbound(head);
        HttpRequest request = parser.readInbound();
        parser.finishAndReleaseAll();
        return request;
    }

    private void answer(ChannelHandlerContext context, @Nullable HttpRequest request) {
        if (request == null || request.decoderResult().isFailure()) {
            refuse(context, HttpResponseStatus.BAD_REQUEST, "The HTTP request is malformed");
            return;
        }
        HttpHeaders headers = request.headers();
        List<String> offered =
                headers.getAll("Sec-WebSocket-Protocol").stream()
                        .flatMap(names -> List.of(names.split(",")).stream())
                        .map(String::strip)
                        .filter(name -> !name.isEmpty())
                        .toList();
        List<String> common = binding.subprotocols().stream().filter(offered::contains).toList();
        if (!isHandshake(request)) {
            refuse(
                    context,
                    HttpResponseStatus.UPGRADE_REQUIRED,
                    "This port serves "
                            + binding.protocol()
                            + " over TCP and WebSocket, but not HTTP or SockJS. Connect to a ws://"
                            + " or wss:// URL, and let any proxy pass the headers Upgrade and"
                            + " Connection");
        } else if (common.isEmpty() && !offered.isEmpty()) {
            refuse(
                    context,
                    HttpResponseStatus.BAD_REQUEST,
                    "This port serves "
                            + binding.protocol()
                            + ", but the client offers none of the WebSocket subprotocols "
                            + String.join(", ", binding.subprotocols()));
        } else {
            accept(context, headers, common);
        }
    }

    private static boolean isHandshake(HttpRequest request) {
        HttpHeaders headers = request.headers();
        return request.method().equals(HttpMethod.GET)
                && headers.containsValue("Upgrade", "websocket", true)
                && headers.containsValue("Connection", "upgrade", true)
                && headers.contains("Sec-WebSocket-Version", "13", false)
                && headers.contains("Sec-WebSocket-Key");
    }

    private void accept(ChannelHandlerContext context, HttpHeaders headers, List<String> common) {
        // A browser sends "null" for a page without an origin, and never an empty value.
        if (headers.getAll("Origin").stream().anyMatch(origin -> !origin.isEmpty())) {
            onOrigin.run();
        }
        String proof = proofOf(headers.get("Sec-WebSocket-Key"));
        String chosen =
                common.isEmpty() ? "" : "Sec-WebSocket-Protocol: " + common.getFirst() + "\r\n";
        context.writeAndFlush(
                response(
                        HttpResponseStatus.SWITCHING_PROTOCOLS,
                        "Connection: Upgrade\r\nSec-WebSocket-Accept: " + proof + "\r\n" + chosen,
                        ""));
        WebSocketStream.addAfter(context, binding.prefersText(), onViolation);
        context.pipeline().remove(this);
    }

    private static String proofOf(String key) {
        try {
            MessageDigest digest = MessageDigest.getInstance("SHA-1");
            return Base64.getEncoder()
                    .encodeToString(digest.digest((key + ACCEPT_SUFFIX).getBytes(US_ASCII)));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException(e);
        }
    }

    private void refuse(ChannelHandlerContext context, HttpResponseStatus status, String reason) {
        state = State.REFUSED;
        onViolation.accept(reason);
        String headers =
                "Connection: Upgrade, close\r\nSec-WebSocket-Version: 13\r\n"
                        + "Content-Type: text/plain\r\nContent-Length: "
                        + (reason.length() + 2)
                        + "\r\n";
        context.writeAndFlush(response(status, headers, reason + ".\n"))
                .addListener(_ -> context.close());
    }

    private static ByteBuf response(HttpResponseStatus status, String headers, String body) {
        return Unpooled.copiedBuffer(
                "HTTP/1.1 " + status + "\r\nUpgrade: websocket\r\n" + headers + "\r\n" + body,
                US_ASCII);
    }

    @Override
    protected void handlerRemoved0(ChannelHandlerContext context) {
        if (deadline != null) {
            deadline.cancel(false);
        }
    }
}
