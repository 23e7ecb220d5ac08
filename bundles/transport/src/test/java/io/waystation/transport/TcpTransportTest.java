package io.waystation.transport;

import static io.waystation.transport.Cluster.text;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.internal.transport.ChannelListener;
import io.waystation.internal.transport.NodeChannel;
import io.waystation.spi.NodeId;
import io.waystation.spi.WaystationException;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Tests channels between nodes over real sockets. */
class TcpTransportTest {
    private static final NodeId N1 = new NodeId("n1");
    private static final NodeId N2 = new NodeId("n2");
    private static final NodeId N3 = new NodeId("n3");

    @Test
    void connectsAllNodesAndDeliversInOrder() {
        try (Cluster cluster = Cluster.started(3)) {
            RecordingListener[] listener = {
                new RecordingListener(), new RecordingListener(), new RecordingListener()
            };
            List<NodeChannel> channels = new ArrayList<>();
            for (int i = 0; i < 3; i++) {
                channels.add(cluster.transport("n" + (i + 1)).open("c", listener[i]));
            }
            listener[0].await(lines -> Set.copyOf(lines).equals(Set.of("+n2", "+n3")));
            listener[1].await(lines -> Set.copyOf(lines).equals(Set.of("+n1", "+n3")));
            listener[2].await(lines -> Set.copyOf(lines).equals(Set.of("+n1", "+n2")));
            for (int i = 0; i < 10_000; i++) {
                assertTrue(channels.get(0).send(N3, text("" + i)));
                assertTrue(channels.get(1).send(N3, text("" + i)));
            }
            List<String> lines = listener[2].await(seen -> seen.size() == 20_002);
            List<String> expected = IntStream.range(0, 10_000).mapToObj(i -> "n1: " + i).toList();
            assertEquals(expected, lines.stream().filter(l -> l.startsWith("n1")).toList());
            assertEquals(10_000, lines.stream().filter(l -> l.startsWith("n2")).count());
            assertEquals(Set.of(N1, N2, N3), cluster.transport("n1").nodes());
            assertFalse(channels.get(0).send(N1, text("to itself")));
        }
    }

    @Test
    void aNewConnectionAnnouncesTheChannelsInTheOrderOfTheirOpening() throws IOException {
        List<String> names = List.of("clock", "raft", "election");
        try (Cluster cluster = new Cluster("n1", "n2")) {
            TcpTransport node = cluster.start("n2", 0);
            names.forEach(name -> node.open(name, new RecordingListener()));
            try (RawPeer peer = new RawPeer(node.port())) {
                peer.agree(N1);

                List<String> announced = new ArrayList<>();
                while (!announced.containsAll(names)) {
                    int length = ByteBuffer.wrap(peer.receive(Frames.LENGTH_BYTES)).getInt();
                    String frame = new String(peer.receive(length), StandardCharsets.ISO_8859_1);
                    names.stream().filter(frame::endsWith).forEach(announced::add);
                }
                assertEquals(names, announced);
            }
        }
    }

    @Test
    void aSuspendedChannelIsDisconnectedAtBothEndsUntilItResumes() {
        try (Cluster cluster = Cluster.started(2)) {
            RecordingListener own = new RecordingListener();
            RecordingListener peer = new RecordingListener();
            RecordingListener other = new RecordingListener();
            NodeChannel suspended = cluster.transport("n1").open("c", own);
            NodeChannel remote = cluster.transport("n2").open("c", peer);
            cluster.transport("n1").open("other", other);
            NodeChannel remoteOther =
                    cluster.transport("n2").open("other", new RecordingListener());
            own.await("+n2");
            peer.await("+n1");

            cluster.transport("n1").suspendChannels("c"::equals);
            own.await("+n2", "-n2");
            peer.await("+n1", "-n1");
            assertFalse(suspended.send(N2, text("lost")));
            assertFalse(remote.send(N1, text("lost")));
            assertTrue(remoteOther.send(N1, text("unaffected")));
            other.await("+n2", "n2: unaffected");

            cluster.transport("n1").suspendChannels(_ -> false);
            peer.await("+n1", "-n1", "+n1");
            assertTrue(remote.send(N1, text("again")));
            own.await("+n2", "-n2", "+n2", "n2: again");
        }
    }

    @Test
    void aMessageDoesNotOvertakeAQueuedMessageOfAnotherChannel() {
        try (Cluster cluster = Cluster.started(2)) {
            RecordingListener both = new RecordingListener();
            NodeChannel remote = cluster.transport("n2").open("first", both);
            cluster.transport("n2").open("second", both);
            RecordingListener sender = new RecordingListener();
            NodeChannel second = cluster.transport("n1").open("second", sender);
            NodeChannel[] first = new NodeChannel[1];
            first[0] =
                    cluster.transport("n1")
                            .open(
                                    "first",
                                    new ChannelListener() {
                                        @Override
                                        public void received(NodeId from, ByteBuffer message) {
                                            // The I/O thread queues its own message, and cannot
                                            // write it before it returns.
                                            first[0].send(N2, text("1"));
                                            CompletableFuture.runAsync(
                                                            () -> second.send(N2, text("2")))
                                                    .join();
                                        }

                                        @Override
                                        public void disconnected(NodeId peer) {
                                            // The test fails when the messages do not arrive.
                                        }
                                    });
            sender.await("+n2");
            both.await("+n1", "+n1");

            assertTrue(remote.send(N1, text("start")));
            both.await("+n1", "+n1", "n1: 1", "n1: 2");
        }
    }

    @Test
    void preservesOrderPerSendingThread() throws InterruptedException {
        try (Cluster cluster = Cluster.started(2)) {
            RecordingListener listener = new RecordingListener();
            RecordingListener sender = new RecordingListener();
            cluster.transport("n1").open("c", listener);
            NodeChannel channel = cluster.transport("n2").open("c", sender);
            sender.await("+n1");
            List<Thread> threads =
                    IntStream.range(0, 4)
                            .mapToObj(t ->
                                    Thread.ofPlatform()
                                            .start(() -> sendAll(channel, "t" + t + " ")))
                            .toList();
            for (Thread thread : threads) {
                thread.join();
            }
            List<String> lines = listener.await(seen -> seen.size() == 4 * 5_000 + 1);
            for (int t = 0; t < 4; t++) {
                String prefix = "n2: t" + t + " ";
                assertEquals(
                        IntStream.range(0, 5_000).mapToObj(i -> prefix + i).toList(),
                        lines.stream()
                                .filter(line -> line.startsWith(prefix))
                                .collect(Collectors.toList()));
            }
        }
    }

    private static void sendAll(NodeChannel channel, String prefix) {
        for (int i = 0; i < 5_000; i++) {
            if (!channel.send(N1, text(prefix + i))) {
                throw new AssertionError("send was rejected");
            }
        }
    }

    @Test
    void carriesMessagesOfAnyLength() {
        try (Cluster cluster = Cluster.started(2)) {
            Random random = new Random(1);
            List<byte[]> sent = new ArrayList<>();
            for (int bytes : new int[] {0, 1, 65_536, 1_000_003, Frames.MESSAGE_BYTES_MAX}) {
                byte[] message = new byte[bytes];
                random.nextBytes(message);
                sent.add(message);
            }
            CountDownLatch equal = new CountDownLatch(sent.size());
            List<byte[]> expected = new ArrayList<>(sent);
            cluster.transport("n2")
                    .open(
                            "c",
                            new ChannelListener() {
                                @Override
                                public void received(NodeId from, ByteBuffer message) {
                                    if (message.equals(ByteBuffer.wrap(expected.removeFirst()))) {
                                        equal.countDown();
                                    }
                                }

                                @Override
                                public void disconnected(NodeId peer) {
                                    // There is nothing to do: after a disconnect, the test fails
                                    // when the latch times out.
                                }
                            });
            RecordingListener sender = new RecordingListener();
            NodeChannel channel = cluster.transport("n1").open("c", sender);
            sender.await("+n2");
            for (byte[] message : sent) {
                assertTrue(channel.send(N2, ByteBuffer.wrap(message)));
            }
            assertTrue(awaitLatch(equal));
            ByteBuffer tooLong = ByteBuffer.allocate(Frames.MESSAGE_BYTES_MAX + 1);
            assertThrows(WaystationException.class, () -> channel.send(N2, tooLong));
        }
    }

    private static boolean awaitLatch(CountDownLatch latch) {
        try {
            return latch.await(RecordingListener.TIMEOUT_S, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
    }

    @Test
    void aChannelThatIsClosedAndOpenedAgainIsANewConnectionToBothEnds() {
        try (Cluster cluster = Cluster.started(2)) {
            RecordingListener first = new RecordingListener();
            RecordingListener other = new RecordingListener();
            NodeChannel here = cluster.transport("n1").open("c", first);
            NodeChannel there = cluster.transport("n2").open("c", other);
            first.await("+n2");
            other.await("+n1");
            assertThrows(WaystationException.class, () -> cluster.transport("n1").open("c", first));
            here.close();
            other.await("+n1", "-n1");
            assertFalse(there.isConnected(N1));
            assertFalse(there.send(N1, text("lost")));
            RecordingListener second = new RecordingListener();
            cluster.transport("n1").open("c", second);
            other.await("+n1", "-n1", "+n1");
            assertTrue(there.send(N1, text("new")));
            second.await("+n2", "n2: new");
            first.await("+n2");
        }
    }

    @Test
    void reportsReconnectOfRestartedNode() {
        try (Cluster cluster = Cluster.started(2)) {
            RecordingListener here = new RecordingListener();
            cluster.transport("n1").open("c", here);
            TcpTransport before = cluster.transport("n2");
            RecordingListener there = new RecordingListener();
            before.open("c", there);
            there.await("+n1");
            before.close();
            there.await("+n1", "-n1");
            RecordingListener again = new RecordingListener();
            NodeChannel channel = cluster.restart("n2").open("c", again);
            again.await("+n1");
            assertTrue(channel.send(N1, text("back")));
            here.await("+n2", "-n2", "+n2", "n2: back");
        }
    }

    @Test
    void listenerCanCloseItsChannel() {
        try (Cluster cluster = Cluster.started(2)) {
            RecordingListener other = new RecordingListener();
            NodeChannel[] own = new NodeChannel[1];
            CountDownLatch isSet = new CountDownLatch(1);
            own[0] =
                    cluster.transport("n1")
                            .open(
                                    "c",
                                    new ChannelListener() {
                                        @Override
                                        public void received(NodeId from, ByteBuffer message) {
                                            awaitLatch(isSet);
                                            own[0].close();
                                        }

                                        @Override
                                        public void disconnected(NodeId peer) {
                                            throw new IllegalStateException("closed before");
                                        }
                                    });
            isSet.countDown();
            NodeChannel channel = cluster.transport("n2").open("c", other);
            other.await("+n1");
            channel.send(N1, text("close"));
            other.await("+n1", "-n1");
        }
    }

    @Test
    void discoversAllNodesFromOneSeedAndPersistsThem(@TempDir Path directory) throws IOException {
        Map<String, Integer> ports =
                Map.of("n1", TestPorts.next(), "n2", TestPorts.next(), "n3", TestPorts.next());
        Set<NodeId> all = Set.of(new NodeId("n1"), new NodeId("n2"), new NodeId("n3"));
        try (TcpTransport second = start(directory, ports, "n2", "n1");
                TcpTransport third = start(directory, ports, "n3", "n2")) {
            RecordingListener listener = new RecordingListener();
            var _ = third.open("c", listener);
            try (TcpTransport first = start(directory, ports, "n1")) {
                first.open("c", new RecordingListener());
                listener.await("+n1");
                assertEquals(all, first.nodes());
                assertEquals(all, second.nodes());
                assertEquals("127.0.0.1:" + ports.get("n3"), first.address(new NodeId("n3")));
            }
            try (TcpTransport first = start(directory, ports, "n1")) {
                assertEquals(all, first.nodes());
                first.open("c", new RecordingListener());
                listener.await("+n1", "-n1", "+n1");
            }
        }
    }

    /** Starts a node whose settings list itself and the given other nodes. */
    private static TcpTransport start(
            Path directory, Map<String, Integer> ports, String node, String... others) {
        String[] entries =
                Stream.concat(Stream.of(node), Stream.of(others))
                        .map(each -> each + "@127.0.0.1:" + ports.get(each))
                        .toArray(String[]::new);
        return TcpTransport.start(
                ClusterNodes.parse(new NodeId(node), directory.resolve(node), entries),
                new InetSocketAddress(
                        InetAddress.getLoopbackAddress(), ports.getOrDefault(node, 0)),
                Cluster.SECRET,
                (int) TimeUnit.SECONDS.toMillis(RecordingListener.TIMEOUT_S));
    }
}
