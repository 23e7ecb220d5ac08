package io.waystation.wire.net;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.wire.RemotingCommand;
import io.waystation.wire.Serialization;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/** Tests that a server withstands malformed, idle and slow peers. */
class HardeningTest {

    /** A pause that is shorter than every idle timeout in these tests. */
    private static final long SHORT_PAUSE_NS = 500_000_000;

    private static final int TRIES_MAX = 20;

    private final Leaks leaks = Leaks.watch();
    private final LogLines log = new LogLines();

    @AfterEach
    void noBufferIsLeaked() {
        log.close();
        leaks.assertNone();
    }

    private static LoopbackPair pair(RemotingOptions options) {
        return new LoopbackPair(LoopbackPair::echo, LoopbackPair.NO_HANDLERS, options);
    }

    private static byte[] request(int n, int bodyLength) {
        RemotingCommand request = RemotingCommand.request(1).withOpaque(n).add("n", n);
        return RawClient.frame(request.withBody(new byte[bodyLength]));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "00000000",
                "00000003",
                "ffffffff",
                "7fffffff",
                "01000001", // The first five frames have an invalid length.
                "00000010" + "00000020", // header longer than the frame
                "00000010" + "02000004" + "7b7d7b7d00000000", // unknown serialisation
                "00000006" + "00000002" + "7b7d", // JSON without a code
                "00000006" + "01000002" + "0001" // truncated binary header
            })
    void closesConnectionOnMalformedFrame(String hex) throws IOException {
        try (LoopbackPair pair = pair(new RemotingOptions());
                RawClient bad = new RawClient(pair.server.address());
                RawClient good = new RawClient(pair.server.address())) {
            good.send(request(1, 10));
            assertEquals(0, good.receive().code());
            bad.send(HexFormat.of().parseHex(hex));
            bad.send(new byte[64]);
            assertTrue(bad.isClosedByServer());
            good.send(request(2, 10));
            assertEquals(2, good.receive().opaque());
            assertEquals(1, log.lines().size(), log.lines().toString());
            assertTrue(log.lines().get(0).startsWith("connection from /127.0.0.1"));
        }
    }

    @Test
    void logsThatAClientUsesGrpc() throws IOException {
        try (LogLines log = new LogLines();
                LoopbackPair pair = pair(new RemotingOptions());
                RawClient client = new RawClient(pair.server.address())) {
            client.send("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
            assertTrue(client.isClosedByServer());
            assertTrue(log.lines().toString().contains("gRPC"), log.lines().toString());
        }
    }

    @Test
    void servesRequestsBeforeMalformedFrame() throws IOException {
        try (LoopbackPair pair = pair(new RemotingOptions());
                RawClient client = new RawClient(pair.server.address())) {
            byte[] good = request(7, 10);
            byte[] both = Arrays.copyOf(good, good.length + 8);
            client.send(both);
            assertEquals(7, client.receive().opaque());
            assertTrue(client.isClosedByServer());
        }
    }

    @Test
    void reassemblesFragmentedFrames() throws IOException {
        try (LoopbackPair pair = pair(new RemotingOptions());
                RawClient client = new RawClient(pair.server.address())) {
            ByteArrayOutputStream all = new ByteArrayOutputStream();
            int frames = 30;
            for (int n = 0; n < frames; n++) {
                all.write(request(n, n * 37));
            }
            byte[] bytes = all.toByteArray();
            for (int at = 0, piece = 1; at < bytes.length; at += piece, piece = piece % 97 + 1) {
                client.send(Arrays.copyOfRange(bytes, at, Math.min(bytes.length, at + piece)));
            }
            for (int n = 0; n < frames; n++) {
                RemotingCommand response = client.receive();
                assertEquals(n, response.requiredInt("n"));
                assertEquals(n * 37, response.bodyLength());
            }
        }
    }

    @Test
    void doesNotAllocateDeclaredFrameLength() throws IOException {
        try (LoopbackPair pair = pair(new RemotingOptions());
                RawClient client = new RawClient(pair.server.address())) {
            ByteBuffer start = ByteBuffer.allocate(1000).putInt(15_000_000);
            start.putInt(100);
            client.send(start.array());
            LoopbackPair.await("connected", () -> pair.server.connectionCount() == 1);
            // The leak check verifies that the partial frame is released when the connection
            // closes.
        }
    }

    @Test
    void respectsASmallerFrameLimit() throws IOException {
        try (LoopbackPair pair = pair(new RemotingOptions().frameBytesMax(1000));
                RawClient client = new RawClient(pair.server.address())) {
            client.send(request(1, 500));
            assertEquals(1, client.receive().opaque());
            client.send(request(1, 1000));
            assertTrue(client.isClosedByServer());
            assertTrue(log.lines().get(0).contains("the limit is 1000"), log.lines().toString());
        }
    }

    @Test
    void closesIdleConnection() throws IOException {
        int tries = 1;
        while (!onlyIdleConnectionIsClosed()) {
            assertTrue(++tries <= TRIES_MAX, "this thread stalled in every attempt");
        }
        assertTrue(log.lines().get(0).endsWith("nothing received for 1000 ms"));
    }

    /**
     * Checks that the server closes an idle connection but not an active one. Returns false if this
     * thread paused long enough for both to become idle; the check must then be repeated.
     */
    private static boolean onlyIdleConnectionIsClosed() throws IOException {
        long lastSendNs = System.nanoTime();
        try (LoopbackPair pair = pair(new RemotingOptions().idleMs(1_000));
                RawClient idle = new RawClient(pair.server.address());
                RawClient active = new RawClient(pair.server.address())) {
            int sent = 0;
            long endNs = System.nanoTime() + 2_000_000_000L;
            while (System.nanoTime() < endNs) {
                long sendNs = System.nanoTime();
                active.send(request(++sent, 0));
                assertEquals(sent, active.receive().opaque());
                lastSendNs = sendNs;
            }
            assertTrue(idle.isClosedByServer());
            active.send(request(9, 0));
            assertEquals(9, active.receive().opaque());
            return true;
        } catch (IOException closed) {
            if (System.nanoTime() - lastSendNs < SHORT_PAUSE_NS) {
                throw closed;
            }
            return false;
        }
    }

    @Test
    void stopsReadingFromAPeerThatDoesNotRead() throws IOException {
        RemotingOptions options = new RemotingOptions().writeHighBytes(100_000).stallMs(1_500);
        AtomicInteger served = new AtomicInteger();
        RequestHandler counting =
                (channel, request) -> {
                    served.incrementAndGet();
                    channel.respond(request.response(0).withBody(new byte[50_000]));
                };
        int requests = 100_000;
        try (LoopbackPair pair = new LoopbackPair(counting, LoopbackPair.NO_HANDLERS, options);
                RawClient nonReading = new RawClient(pair.server.address());
                RawClient good = new RawClient(pair.server.address())) {
            byte[] request = request(1, 0);
            Thread flood =
                    Thread.ofPlatform()
                            .daemon()
                            .start(() -> {
                                try {
                                    for (int i = 0; i < requests; i++) {
                                        nonReading.send(request);
                                    }
                                } catch (IOException e) {
                                    Thread.currentThread().interrupt();
                                }
                            });
            LoopbackPair.await("stalled and closed", () -> log.lines().size() == 1);
            assertTrue(log.lines().get(0).contains("has read nothing"), log.lines().toString());
            // The server may serve the requests that it had already read when it paused reading,
            // but no more.
            assertTrue(served.get() < 5_000, served + " served");
            good.send(request(2, 0));
            assertEquals(2, good.receive().opaque());
            join(flood);
        }
    }

    private static void join(Thread thread) {
        try {
            thread.join(180_000);
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    @Test
    void closesConnectionAboveWriteLimit() throws IOException {
        RemotingOptions options =
                new RemotingOptions().writeHighBytes(100_000).writeLimitBytes(1_000_000);
        RequestHandler flooding =
                (channel, request) -> {
                    for (int i = 0; i < 1_000 && channel.isOpen(); i++) {
                        channel.sendOneWay(RemotingCommand.request(40).withBody(new byte[50_000]));
                    }
                };
        try (LoopbackPair pair = new LoopbackPair(flooding, LoopbackPair.NO_HANDLERS, options);
                RawClient nonReading = new RawClient(pair.server.address())) {
            // Send one and a half requests in one write. The server must release the buffered half
            // when the connection closes.
            byte[] request = request(1, 0);
            byte[] oneAndAHalf = Arrays.copyOf(request, request.length + request.length / 2);
            System.arraycopy(request, 0, oneAndAHalf, request.length, request.length / 2);
            nonReading.send(oneAndAHalf);
            LoopbackPair.await("closed", () -> log.lines().size() == 1);
            assertTrue(log.lines().get(0).contains("more than 1000000 bytes"));
            LoopbackPair.await("gone", () -> pair.server.connectionCount() == 0);
        }
    }

    @Test
    void keepsAConnectionThatTheServerPausedInsideAFrame() throws IOException {
        CompletableFuture<RemotingChannel> first = new CompletableFuture<>();
        RequestHandler pausing =
                (channel, request) -> {
                    if (first.complete(channel)) {
                        channel.pauseReading();
                    }
                    LoopbackPair.echo(channel, request);
                };
        byte[] frame = request(1, 100);
        InetSocketAddress any = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
        try (IoThreads threads = new IoThreads("exhausted", 1, new MemoryBudget(2));
                RemotingServer server =
                        RemotingServer.start(any, threads, pausing, new RemotingOptions());
                RawClient paused = new RawClient(server.address());
                RawClient stalled = new RawClient(server.address())) {
            paused.send(
                    ByteBuffer.allocate(frame.length + 50).put(frame).put(frame, 0, 50).array());
            assertEquals(0, paused.receive().code());
            stalled.send(Arrays.copyOf(frame, 50));
            assertTrue(stalled.isClosedByServer());

            paused.send(Arrays.copyOfRange(frame, 50, frame.length));
            first.join().resumeReading();
            assertEquals(0, paused.receive().code());
        }
    }

    @Test
    void doesNotLogDeliberateClose() throws IOException {
        RequestHandler respondAndClose =
                (channel, request) -> {
                    LoopbackPair.echo(channel, request);
                    channel.close();
                };
        try (LoopbackPair pair =
                        new LoopbackPair(
                                respondAndClose, LoopbackPair.NO_HANDLERS, new RemotingOptions());
                RawClient client = new RawClient(pair.server.address())) {
            client.send(request(1, 0));
            assertEquals(1, client.receive().opaque());
            assertTrue(client.isClosedByServer());
        }
        assertEquals(List.of(), log.lines());
    }

    @Test
    void acceptsBothSerialisationsOnOneConnection() throws IOException {
        try (LoopbackPair pair = pair(new RemotingOptions());
                RawClient client = new RawClient(pair.server.address())) {
            client.send(RawClient.frame(RemotingCommand.request(1, Serialization.BINARY)));
            assertEquals(Serialization.BINARY, client.receive().serialization());
            client.send(request(2, 0));
            assertEquals(Serialization.JSON, client.receive().serialization());
        }
    }

    @Test
    void limitsItsLogLines() throws IOException {
        RequestHandler refusing =
                (channel, request) -> {
                    throw RequestRouter.notSupported(request);
                };
        try (LoopbackPair pair =
                        new LoopbackPair(
                                refusing, LoopbackPair.NO_HANDLERS, new RemotingOptions());
                RawClient client = new RawClient(pair.server.address())) {
            long startNs = System.nanoTime();
            for (int i = 0; i < 500; i++) {
                client.send(request(i, 0));
                assertEquals(3, client.receive().code());
            }
            long elapsedS = TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - startNs);
            // The log limiter allows ten lines per second, plus one line that reports the number of
            // suppressed lines.
            long linesMax = 11 * (elapsedS + 2);
            assertTrue(log.lines().size() <= linesMax, log.lines().size() + " lines");
            assertTrue(log.lines().size() >= 10);
        }
    }
}
