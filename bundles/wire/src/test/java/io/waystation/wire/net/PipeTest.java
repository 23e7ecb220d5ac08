package io.waystation.wire.net;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.EventLoop;
import io.netty.channel.SimpleChannelInboundHandler;
import io.waystation.wire.RemotingCommand;
import io.waystation.wire.RequestCode;
import io.waystation.wire.ResponseCode;

import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import javax.net.ssl.SSLPeerUnverifiedException;

@Timeout(60)
final class PipeTest {
    @AutoClose private final IoThreads threads = new IoThreads("pipes", 1);
    private final CompletableFuture<RemotingChannel> accepted = new CompletableFuture<>();
    private final AtomicInteger served = new AtomicInteger();
    private final List<Integer> lengths = new CopyOnWriteArrayList<>();
    private volatile Runnable whileServing = () -> {};
    @AutoClose private RemotingServer server;
    @AutoClose private RemotingClient client;
    private RemotingChannel channel;

    @BeforeEach
    void connect() throws Exception {
        server =
                RemotingServer.start(
                        new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                        threads,
                        (from, request) -> {
                            accepted.complete(from);
                            served.incrementAndGet();
                            lengths.add(request.bodyLength());
                            whileServing.run();
                            from.respond(
                                    request.response(ResponseCode.SUCCESS)
                                            .add("length", request.bodyLength()));
                        },
                        new RemotingOptions());
        server.advertiseAs(server.address().getHostString(), server.address().getPort());
        client = new RemotingClient(threads, new RequestRouter(), new RemotingOptions());
        channel = client.connectDirectly(server.address(), 1_000).get();
        assertEquals(0, channel.localAddress().getPort(), "The connection has no socket");
        assertEquals(7, send(7).get());
    }

    @Test
    void aReaderThatPausesMakesItsWriterWait() throws Exception {
        accepted.get().pauseReading();
        List<CompletableFuture<Integer>> calls =
                Stream.generate(() -> send(1 << 20)).limit(16).collect(Collectors.toList());
        // Any transfer that is due runs before these tasks do.
        for (int i = 0; i < 3; i++) {
            threads.group().submit(() -> {}).get();
        }
        assertFalse(channel.isWritable());
        assertTrue(served.get() < 4, served::toString);

        accepted.get().resumeReading();

        for (CompletableFuture<Integer> call : calls) {
            assertEquals(1 << 20, call.get());
        }
    }

    @Test
    void aRequestSentDuringAReadDoesNotOvertakeAQueuedOne() throws Exception {
        EventLoop loop = threads.group().next();
        CompletableFuture<CompletableFuture<Integer>> second = new CompletableFuture<>();
        whileServing =
                () -> {
                    whileServing = () -> {};
                    // This runs just before the client reads the first response.
                    loop.execute(() -> second.complete(send(2)));
                };

        CompletableFuture.completedFuture(1)
                .thenComposeAsync(first -> send(first).thenCompose(length -> send(3)), loop)
                .get();
        second.get().get();

        assertEquals(List.of(7, 1, 2, 3), lengths);
    }

    @Test
    void aPipeNeedsNeitherTlsNorACertificate() throws Exception {
        PeerCheck refusal =
                () -> {
                    throw new SSLPeerUnverifiedException("no certificate");
                };
        RemotingOptions strict =
                new RemotingOptions()
                        .tls(TlsOptions.systemTrust())
                        .peerChecks((_, _) -> refusal, _ -> () -> {});
        try (RemotingServer secured =
                        RemotingServer.start(
                                new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                                threads,
                                (from, request) ->
                                        from.respond(
                                                request.response(ResponseCode.SUCCESS)
                                                        .add("length", 1)),
                                strict);
                RemotingClient gateway = new RemotingClient(threads, new RequestRouter(), strict)) {
            secured.advertiseAs(secured.address().getHostString(), secured.address().getPort());

            channel = gateway.connectDirectly(secured.address(), 1_000).get();
            assertEquals(1, send(1).get());

            channel = client.connect(secured.address(), 1_000).get();
            assertThrows(ExecutionException.class, () -> send(1).get());
        }
    }

    @Test
    void aServerThatStopsEndsItsPipesAndOffersNoMore() throws Exception {
        InetSocketAddress address = server.address();
        CountDownLatch closed = new CountDownLatch(1);
        channel.onClose(closed::countDown);

        server.close();

        closed.await();
        assertThrows(ExecutionException.class, () -> client.connectDirectly(address, 1_000).get());
    }

    private CompletableFuture<Integer> send(int bytes) {
        return channel.call(
                        RemotingCommand.request(RequestCode.HEART_BEAT).withBody(new byte[bytes]),
                        60_000)
                .thenApply(response -> {
                    int length = response.requiredInt("length");
                    response.release();
                    return length;
                });
    }

    @Test
    void anEmptyWriteIsNoRead() throws Exception {
        Pipe pipe = new Pipe(server.address());
        List<Integer> reads = new CopyOnWriteArrayList<>();
        pipe.peer()
                .pipeline()
                .addLast(
                        new SimpleChannelInboundHandler<ByteBuf>() {
                            @Override
                            protected void channelRead0(
                                    ChannelHandlerContext context, ByteBuf bytes) {
                                reads.add(bytes.readableBytes());
                            }
                        });
        threads.group().register(pipe.peer()).sync();
        threads.group().register(pipe).sync();

        pipe.writeAndFlush(Unpooled.EMPTY_BUFFER).sync();
        pipe.writeAndFlush(Unpooled.wrappedBuffer(new byte[1])).sync();

        assertEquals(List.of(1), pipe.eventLoop().submit(() -> List.copyOf(reads)).get());
    }
}
