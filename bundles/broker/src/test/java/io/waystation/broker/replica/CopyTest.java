package io.waystation.broker.replica;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.broker.memory.StepEnvironment;
import io.waystation.broker.replica.CopyFetch.State;
import io.waystation.broker.replica.CopyMessage.Ask;
import io.waystation.broker.replica.CopyMessage.Offer;
import io.waystation.broker.replica.CopyMessage.Piece;
import io.waystation.broker.replica.CopyMessage.Read;
import io.waystation.broker.replica.CopyMessage.Refusal;
import io.waystation.broker.replica.CopyMessage.StoreFile;
import io.waystation.spi.NodeId;
import io.waystation.spi.WaystationException;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Random;

/** One node copies another's store over a network that loses and damages what it carries. */
class CopyTest {
    private static final NodeId HERE = new NodeId("here");
    private static final NodeId THERE = new NodeId("there");
    private static final NodeId THIRD = new NodeId("third");
    private static final int STEPS_MAX = 100_000;
    private static final long STEP_MS = 100;

    private final StepEnvironment environment = new StepEnvironment();
    private final Random random = new Random(7);
    private final Deque<ByteBuffer> toServer = new ArrayDeque<>();
    private final Deque<ByteBuffer> toFetch = new ArrayDeque<>();
    private final byte[] large = new byte[3 * CopyMessage.PIECE_BYTES + 1000];
    private final byte[] small = {1, 2, 3};
    private final Path folder;
    private final Path outgoing;
    private final CopyServer server;
    private final CopyFetch fetch;
    private int snapshots;
    private int underWayMost;

    CopyTest(@TempDir Path folder) {
        this.folder = folder;
        outgoing = folder.resolve("outgoing");
        random.nextBytes(large);
        server =
                new CopyServer(
                        this::snapshot, outgoing, (to, message) -> toFetch.add(message), clock());
        fetch =
                new CopyFetch(
                        THERE,
                        11,
                        new IncomingStore(folder),
                        (to, message) -> toServer.add(message),
                        clock());
    }

    private StepEnvironment clock() {
        return environment;
    }

    private void snapshot(Path target) {
        snapshots++;
        try {
            Files.createDirectories(target.resolve("segments"));
            Files.write(target.resolve("segments").resolve("1"), large);
            Files.write(target.resolve("state"), small);
            Files.createFile(target.resolve("snapshot"));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Test
    void everythingArrivesAndTheSnapshotGoes() throws IOException {
        run(0);
        assertWhole();
        assertTrue(underWayMost <= CopyFetch.WINDOW_PIECES, underWayMost + " under way");
        assertEquals(1, snapshots);
    }

    @Test
    void whatIsLostOrDamagedIsAskedForAgain() throws IOException {
        run(40);
        assertWhole();
        assertEquals(1, snapshots);
    }

    @Test
    void failsWhenTheOtherIsGoneInTheMiddle() {
        server.receive(HERE, decode(toServer.remove()));
        fetch.receive(THERE, decode(toFetch.remove()));
        passUntil(CopyFetch.SILENCE_MAX_NS);
        assertEquals(State.FAILED, fetch.state());
        assertEquals("the request timed out", fetch.failure());
    }

    @Test
    void failsWhenTheConnectionIsGoneBeforeTheOffer() {
        fetch.disconnected(THIRD);
        assertEquals(State.UNDER_WAY, fetch.state());
        fetch.disconnected(THERE);
        assertEquals(State.FAILED, fetch.state());
    }

    @Test
    void saysWhenThereIsNoRoom() {
        fetch.receive(THERE, new Offer(11, List.of(new StoreFile("a", Long.MAX_VALUE))));
        assertEquals(State.FAILED, fetch.state());
        assertTrue(fetch.failure().contains("free some disk space"), fetch.failure());
    }

    @Test
    void aSnapshotThatNobodyReadsGoes() {
        server.receive(HERE, new Ask(11));
        assertTrue(Files.exists(outgoing));
        environment.advanceMs(CopyServer.SILENCE_MAX_NS / 1_000_000 + 1);
        server.tick();
        assertFalse(Files.exists(outgoing));
        toFetch.clear();
        server.receive(HERE, new Read(11, 0, 0));
        assertTrue(decode(toFetch.remove()) instanceof Refusal);
    }

    @Test
    void aSnapshotOfAnEarlierLifeGoes() throws IOException {
        Files.createDirectories(outgoing.resolve("1"));
        Files.writeString(outgoing.resolve("1").resolve("state"), "old");
        CopyServer next = new CopyServer(this::snapshot, outgoing, (to, message) -> true, clock());
        assertFalse(Files.exists(outgoing));
        next.close();
    }

    @Test
    void givesOneCopyAtATime() {
        server.receive(HERE, new Ask(11));
        toFetch.clear();
        server.receive(THIRD, new Ask(12));
        assertTrue(decode(toFetch.remove()) instanceof Refusal);
        assertEquals(1, snapshots);
        // Who asks anew has no use for the one before.
        server.receive(HERE, new Ask(13));
        assertEquals(2, snapshots);
        server.receive(HERE, new CopyMessage.Done(11));
        assertTrue(Files.exists(outgoing));
        server.receive(HERE, new CopyMessage.Done(13));
        assertFalse(Files.exists(outgoing));
    }

    @Test
    void readsNothingBeyondTheFiles() {
        server.receive(HERE, new Ask(11));
        toFetch.clear();
        server.receive(HERE, new Read(11, 0, large.length));
        server.receive(HERE, new Read(11, 0, -1));
        server.receive(HERE, new Read(11, -1, 0));
        server.receive(HERE, new Read(11, 3, 0));
        assertTrue(toFetch.isEmpty());
    }

    @Test
    void aDamagedMessageIsNone() {
        ByteBuffer bytes = new Piece(5, 2, 7, ByteBuffer.wrap(small)).encode();
        for (int i = 0; i < bytes.limit(); i++) {
            ByteBuffer damaged = ByteBuffer.allocate(bytes.limit()).put(bytes.duplicate()).flip();
            damaged.put(i, (byte) (damaged.get(i) ^ 4));
            assertThrows(WaystationException.class, () -> CopyMessage.decode(damaged));
        }
        for (int length = 0; length < bytes.limit(); length++) {
            ByteBuffer cut = bytes.slice(0, length);
            assertThrows(WaystationException.class, () -> CopyMessage.decode(cut));
        }
    }

    @Test
    void messagesComeAsTheyWent() {
        List<CopyMessage> messages =
                List.of(
                        new Ask(1),
                        new Offer(2, List.of(new StoreFile("a/b", 9), new StoreFile("c", 0))),
                        new Refusal(3, "no"),
                        new Read(4, 1, 1L << 40),
                        new Piece(5, 2, 7, ByteBuffer.wrap(small)),
                        new CopyMessage.Done(6));
        for (CopyMessage message : messages) {
            assertEquals(message, decode(message.encode()));
        }
    }

    /** Carries messages until there is an end, a part of them not. */
    private void run(int lossPercent) {
        for (int i = 0; i < STEPS_MAX && fetch.state() == State.UNDER_WAY; i++) {
            underWayMost = Math.max(underWayMost, toFetch.size());
            ByteBuffer request = carried(toServer.poll(), lossPercent);
            if (request != null) {
                server.receive(HERE, CopyMessage.decode(request));
            }
            ByteBuffer answer = carried(toFetch.poll(), lossPercent);
            if (answer != null) {
                fetch.receive(THERE, CopyMessage.decode(answer));
            }
            environment.advanceMs(STEP_MS);
            fetch.tick();
            server.tick();
        }
        toServer.forEach(request -> server.receive(HERE, decode(request)));
    }

    private @Nullable ByteBuffer carried(@Nullable ByteBuffer message, int lossPercent) {
        if (message == null || random.nextInt(100) >= lossPercent) {
            return message;
        }
        message.put(0, (byte) 99);
        assertThrows(WaystationException.class, () -> CopyMessage.decode(message));
        return null;
    }

    private void passUntil(long ns) {
        for (long ms = 0; ms <= ns / 1_000_000; ms += STEP_MS) {
            assertEquals(State.UNDER_WAY, fetch.state());
            environment.advanceMs(STEP_MS);
            fetch.tick();
        }
    }

    private static CopyMessage decode(ByteBuffer bytes) {
        return CopyMessage.decode(bytes);
    }

    private void assertWhole() throws IOException {
        assertEquals(State.WHOLE, fetch.state(), fetch.failure());
        Path data = folder.resolve("incoming").resolve("data");
        assertArrayEquals(large, Files.readAllBytes(data.resolve("segments").resolve("1")));
        assertArrayEquals(small, Files.readAllBytes(data.resolve("state")));
        assertTrue(Files.exists(data.resolve("snapshot")));
        assertFalse(Files.exists(outgoing), "the snapshot is gone");
    }
}
