package io.waystation.http;

import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import io.waystation.spi.protocol.ClientConnection;
import io.waystation.spi.protocol.ClientSession;
import io.waystation.spi.protocol.ConnectionListener;
import io.waystation.spi.protocol.ProtocolException;
import io.waystation.spi.protocol.ProtocolException.Reason;

import org.jspecify.annotations.Nullable;

import java.io.ByteArrayOutputStream;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Reads one request at a time, and writes its response. Confined to the connection's thread. */
@SuppressWarnings("FutureReturnValueIgnored")
final class HttpConnection extends SimpleChannelInboundHandler<HttpObject>
        implements ConnectionListener {
    private final ClientConnection connection;
    private final Channel channel;
    private final String clientId;
    private @Nullable Exchange exchange;

    /** Whether the connection closes after the current response. */
    private boolean isLast;

    /** A request, from its first line until its response is written. */
    private static final class Exchange {
        final HttpRequest head;
        final ByteArrayOutputStream body = new ByteArrayOutputStream();
        int bodyBytesMax;
        boolean isComplete;

        /**
         * A response that the request's head decides. The rest is discarded, so that the client
         * gets to read it.
         */
        @Nullable Response early;

        Exchange(HttpRequest head) {
            this.head = head;
        }
    }

    HttpConnection(ClientConnection connection, Channel channel) {
        this.connection = connection;
        this.channel = channel;
        InetSocketAddress client = (InetSocketAddress) channel.remoteAddress();
        clientId = "http@" + client.getHostString() + ":" + client.getPort();
    }

    @Override
    protected void channelRead0(ChannelHandlerContext context, HttpObject part) {
        if (exchange != null && exchange.isComplete) {
            // A client repeats pipelined requests that the closed connection left unanswered.
            isLast = true;
            return;
        }
        if (exchange == null && part instanceof HttpRequest head) {
            exchange = new Exchange(head);
        }
        Exchange current = exchange;
        if (current == null) {
            return;
        }
        if (part.decoderResult().isFailure()) {
            isLast = true;
            respond(current, Response.of(malformed(part.decoderResult().cause())));
            return;
        }
        try {
            read(current, part);
        } catch (RuntimeException e) {
            current.early = Response.of(e);
        }
        if (part instanceof LastHttpContent) {
            run(current);
        } else if (part instanceof HttpRequest && HttpUtil.is100ContinueExpected(current.head)) {
            answerExpectation(current);
        }
    }

    private static ProtocolException malformed(Throwable cause) {
        return new ProtocolException(
                Reason.INVALID, "the request is not valid HTTP/1.1: " + cause.getMessage());
    }

    private void read(Exchange current, HttpObject part) {
        if (part instanceof HttpRequest head) {
            connection.describeClient(head.headers().get(HttpHeaderNames.USER_AGENT, ""));
            current.early = PublicRoutes.respond(head, connection);
            if (current.early != null) {
                return;
            }
            current.bodyBytesMax = session(head).producer().bodyBytesMax();
            checkLength(current, HttpUtil.getContentLength(head, 0L));
        }
        if (part instanceof HttpContent content && current.early == null) {
            int bytes = content.content().readableBytes();
            checkLength(current, (long) current.body.size() + bytes);
            if (!connection.reserveRequestBytes(bytes)) {
                throw new ProtocolException(Reason.BUSY, "the node is short of memory");
            }
            current.body.writeBytes(ByteBufUtil.getBytes(content.content()));
        }
    }

    private static void checkLength(Exchange current, long bytes) {
        if (bytes > current.bodyBytesMax) {
            throw new ProtocolException(
                    Reason.TOO_LARGE,
                    "the body has more than the "
                            + current.bodyBytesMax
                            + " bytes that broker.message.bytesMax allows");
        }
    }

    private void answerExpectation(Exchange current) {
        if (current.early == null) {
            channel.writeAndFlush(
                    new DefaultFullHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.CONTINUE));
        } else {
            isLast = true;
            respond(current, current.early);
        }
    }

    private ClientSession session(HttpRequest head) {
        return connection.session(clientId, BasicAuthentication.signature(head.headers()));
    }

    private void run(Exchange current) {
        current.isComplete = true;
        operate(current)
                .exceptionally(Response::of)
                .thenAccept(response -> respond(current, response));
    }

    private CompletionStage<Response> operate(Exchange current) {
        if (current.early != null) {
            return CompletableFuture.completedFuture(current.early);
        }
        try {
            Request request =
                    new Request(current.head, ByteBuffer.wrap(current.body.toByteArray()));
            return new Operations(session(current.head), () -> isLast || !channel.isActive())
                    .run(request);
        } catch (RuntimeException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    private void respond(Exchange current, Response response) {
        current.isComplete = true;
        boolean _ = connection.reserveRequestBytes(-current.body.size());
        isLast |= !HttpUtil.isKeepAlive(current.head);
        FullHttpResponse message =
                new DefaultFullHttpResponse(
                        HttpVersion.HTTP_1_1,
                        response.status(),
                        Unpooled.wrappedBuffer(response.json()));
        response.headers().forEach(message.headers()::set);
        HttpUtil.setContentLength(message, response.json().length);
        HttpUtil.setKeepAlive(message, !isLast);
        channel.writeAndFlush(message).addListener(written -> end(response, written.isSuccess()));
    }

    private void end(Response response, boolean isWritten) {
        if (!isWritten) {
            response.onLost().run();
        }
        if (isLast || !isWritten) {
            channel.close();
        } else {
            exchange = null;
        }
    }

    @Override
    public void onDrain() {
        isLast = true;
        if (exchange == null) {
            channel.close();
        }
    }
}
