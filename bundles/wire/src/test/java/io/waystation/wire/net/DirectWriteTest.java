package io.waystation.wire.net;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.waystation.wire.FrameCodec;
import io.waystation.wire.RemotingCommand;
import io.waystation.wire.ResponseCode;
import io.waystation.wire.Serialization;
import io.waystation.wire.WireException;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

/** Writes by the sender's own thread, and how they alternate with those of the I/O thread. */
@SuppressWarnings("FutureReturnValueIgnored")
class DirectWriteTest {
    private static final InetSocketAddress ANY_PORT =
            new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);

    private final Leaks leaks = Leaks.watch();
    private final IoThreads threads = new IoThreads("direct-test", 1);
    private volatile CompletableFuture<RemotingChannel> accepted = new CompletableFuture<>();
    private final CompletableFuture<Void> unblock = new CompletableFuture<>();

    @AfterEach
    void stop() {
        unblock.complete(null);
        threads.close();
        leaks.assertNone();
    }

    @Test
    void aSingleCallNeedsNoIoThread() throws IOException {
        try (IoThreads serverThreads = new IoThreads("direct-server", 1);
                RemotingServer server = start(serverThreads);
                RemotingClient client =
                        new RemotingClient(
                                threads, LoopbackPair.NO_HANDLERS, new RemotingOptions())) {
            RemotingChannel channel =
                    LoopbackPair.get(client.connect(server.address(), LoopbackPair.CALL_MS));
            blockIoThread();
            var response = channel.call(numbered(0, 7, 10), LoopbackPair.CALL_MS);
            LoopbackPair.get(accepted);
            unblock.complete(null);
            assertFrame(LoopbackPair.get(response), 7);
        }
    }

    @Test
    void aFewFramesForOneConnectionNeedNoIoThread() throws IOException {
        try (RemotingServer server = start(threads);
                RawClient peer = new RawClient(server.address())) {
            RemotingChannel channel = connect(peer);
            blockIoThread();
            IoThreads.together(() ->
                    IntStream.range(0, 16).forEach(i -> channel.sendOneWay(numbered(0, i, 100))));
            for (int i = 0; i < 16; i++) {
                assertFrame(peer.receive(), i);
            }
            unblock.complete(null);
        }
    }

    @Test
    void framesThatAreSentTogetherReachTheirOwnConnections() throws Exception {
        try (RemotingServer server = start(threads);
                RawClient first = new RawClient(server.address());
                RawClient second = new RawClient(server.address())) {
            RemotingChannel toFirst = connect(first);
            accepted = new CompletableFuture<>();
            RemotingChannel toSecond = connect(second);
            blockIoThread();
            IoThreads.together(() -> {
                toFirst.sendOneWay(numbered(0, 1, 100));
                toSecond.sendOneWay(numbered(0, 2, 100));
            });
            unblock.complete(null);
            assertFrame(second.receive(), 2);
            assertFrame(first.receive(), 1);
        }
    }

    @Test
    void theRestOfAnIncompleteFramePrecedesLaterFrames() throws IOException {
        int count = 3_000;
        try (RemotingServer server = start(threads);
                RawClient peer = new RawClient(server.address())) {
            RemotingChannel channel = connect(peer);
            blockIoThread();
            // The peer does not read, so the socket's buffers fill up in the middle of a frame.
            for (int i = 0; i < count; i++) {
                sendAlone(channel, numbered(0, i, 4_001));
            }
            assertFrame(peer.receive(), 0);
            unblock.complete(null);
            for (int i = 1; i < count; i++) {
                assertFrame(peer.receive(), i);
            }
        }
    }

    @Test
    void aFrameDoesNotOvertakeDataThatTheIoThreadStillHolds() throws IOException {
        try (RemotingServer server = start(threads);
                RawClient peer = new RawClient(server.address())) {
            RemotingChannel channel = connect(peer);
            IoThreads.together(() -> {
                for (int i = 0; i < 3_000; i++) {
                    channel.sendOneWay(numbered(0, i, 4_001));
                }
            });
            blockIoThread();
            // The socket is full, and the I/O thread holds the other frames. Reading makes room.
            int read = 0;
            while (peer.available() > 5_000) {
                assertFrame(peer.receive(), read++);
            }
            sendAlone(channel, numbered(0, 3_000, 100));
            unblock.complete(null);
            while (read <= 3_000) {
                assertFrame(peer.receive(), read++);
            }
        }
    }

    @Test
    void eachSendersFramesStayWholeAndInOrder() throws IOException {
        int count = 4_000;
        try (RemotingServer server = start(threads);
                RawClient peer = new RawClient(server.address())) {
            RemotingChannel channel = connect(peer);
            var senders =
                    IntStream.range(0, 2)
                            .mapToObj(sender ->
                                    Thread.ofPlatform()
                                            .start(() -> sendMixed(channel, sender, count)))
                            .toList();
            int[] next = new int[senders.size()];
            for (int i = 0; i < count * senders.size(); i++) {
                RemotingCommand frame = peer.receive();
                assertFrame(frame, next[frame.code()]++);
            }
        }
    }

    @Test
    void anOversizedHeaderFailsOnlyItsCall() {
        try (LoopbackPair pair =
                new LoopbackPair(
                        LoopbackPair::echo, LoopbackPair.NO_HANDLERS, new RemotingOptions())) {
            RemotingChannel channel = pair.connect();
            RemotingCommand oversized =
                    numbered(0, 0, 1).add("text", "x".repeat(FrameCodec.HEADER_BYTES_MAX));
            WireException refusal =
                    assertThrows(
                            WireException.class,
                            () -> LoopbackPair.get(channel.call(oversized, LoopbackPair.CALL_MS)));
            assertEquals(ResponseCode.MESSAGE_ILLEGAL, refusal.responseCode());
            assertFrame(LoopbackPair.get(channel.call(numbered(0, 1, 1), LoopbackPair.CALL_MS)), 1);
        }
    }

    @Test
    void aClosedServerHasReleasedItsPort() throws IOException {
        for (int i = 0; i < 300; i++) {
            RemotingServer server = start(threads);
            InetSocketAddress address = server.address();
            server.close();
            try (ServerSocket successor = new ServerSocket()) {
                successor.bind(address);
                assertEquals(address.getPort(), successor.getLocalPort());
            }
        }
    }

    @Test
    void aConnectFailsOnceTheIoThreadsHaveStopped() throws IOException {
        IoThreads stopped = new IoThreads("stopped", 1);
        stopped.close();
        try (RemotingServer server = start(threads);
                RemotingClient client =
                        new RemotingClient(
                                stopped, LoopbackPair.NO_HANDLERS, new RemotingOptions())) {
            var connecting = client.connect(server.address(), LoopbackPair.CALL_MS);
            assertEquals(
                    CallException.Reason.NOT_CONNECTED,
                    assertThrows(CallException.class, () -> LoopbackPair.get(connecting)).reason());
        }
    }

    private RemotingServer start(IoThreads on) throws IOException {
        return RemotingServer.start(
                ANY_PORT,
                on,
                (channel, request) -> {
                    LoopbackPair.echo(channel, request);
                    accepted.complete(channel);
                },
                new RemotingOptions());
    }

    private RemotingChannel connect(RawClient peer) throws IOException {
        peer.send(RawClient.frame(numbered(0, 0, 1)));
        assertFrame(peer.receive(), 0);
        return LoopbackPair.get(accepted);
    }

    private void blockIoThread() {
        CompletableFuture<Void> blocked = new CompletableFuture<>();
        threads.next()
                .execute(() -> {
                    blocked.complete(null);
                    unblock.join();
                });
        LoopbackPair.get(blocked);
    }

    /** Every 16th frame is too large for a direct write, and goes through the I/O thread. */
    private static void sendMixed(RemotingChannel channel, int sender, int count) {
        for (int i = 0; i < count; i++) {
            sendAlone(channel, numbered(sender, i, i % 16 == 0 ? 5_000 : 100));
        }
    }

    private static void sendAlone(RemotingChannel channel, RemotingCommand request) {
        IoThreads.together(() -> channel.sendOneWay(request));
    }

    private static RemotingCommand numbered(int code, int number, int bytes) {
        return RemotingCommand.request(code, Serialization.JSON)
                .add("number", Integer.toString(number))
                .withBody(body(number, bytes));
    }

    private static byte[] body(int number, int bytes) {
        byte[] body = new byte[bytes];
        Arrays.fill(body, (byte) number);
        return body;
    }

    private static void assertFrame(RemotingCommand frame, int number) {
        assertEquals(Integer.toString(number), frame.requiredText("number"));
        assertArrayEquals(body(number, frame.bodyLength()), frame.bodyBytes());
        frame.release();
    }
}
