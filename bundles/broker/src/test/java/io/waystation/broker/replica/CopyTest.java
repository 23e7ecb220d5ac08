package io.waystation.broker.replica;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.broker.memory.StepEnvironment;
import io.waystation.broker.replica.CopyFetch.State;
import io.waystation.broker.replica.CopyMessage.Chunk;
import io.waystation.broker.replica.CopyMessage.ChunkRequest;
import io.waystation.broker.replica.CopyMessage.FileList;
import io.waystation.broker.replica.CopyMessage.Refusal;
import io.waystation.broker.replica.CopyMessage.SnapshotRequest;
import io.waystation.broker.replica.CopyMessage.StoreFile;
import io.waystation.internal.store.SnapshotLog;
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

/** Tests the download of a store over a network that loses and corrupts messages. */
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
    private final byte[] large = new byte[3 * CopyMessage.CHUNK_BYTES + 1000];
    private final byte[] small = {1, 2, 3};
    private final Path directory;
    private final Path outgoing;
    private final CopyServer server;
    private final CopyFetch fetch;
    private int snapshots;
    private int inFlightMax;

    CopyTest(@TempDir Path directory) {
        this.directory = directory;
        outgoing = directory.resolve("outgoing");
        random.nextBytes(large);
        server =
                new CopyServer(
                        this::snapshot,
                        CopyTest::noLog,
                        outgoing,
                        (to, message) -> toFetch.add(message),
                        clock());
        fetch =
                new CopyFetch(
                        THERE,
                        11,
                        new IncomingStore(directory),
                        (to, message) -> toServer.add(message),
                        clock(),
                        null);
    }

    private static SnapshotLog noLog(Path snapshot) {
        throw new AssertionError("a copy of all files reads no log");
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
    void copiesAllFilesAndDeletesSnapshot() throws IOException {
        run(0);
        assertComplete();
        assertTrue(inFlightMax <= CopyFetch.WINDOW_CHUNKS, inFlightMax + " in flight");
        assertEquals(1, snapshots);
    }

    @Test
    void retriesLostOrCorruptMessages() throws IOException {
        run(40);
        assertComplete();
        assertEquals(1, snapshots);
    }

    @Test
    void failsWhenServerStopsResponding() {
        server.receive(HERE, decode(toServer.remove()));
        fetch.receive(THERE, decode(toFetch.remove()));
        advanceTime(CopyFetch.RESPONSE_TIMEOUT_NS);
        assertEquals(State.FAILED, fetch.state());
        assertEquals("the request timed out", fetch.failure());
    }

    @Test
    void failsWhenDisconnectedBeforeFileList() {
        fetch.disconnected(THIRD);
        assertEquals(State.IN_PROGRESS, fetch.state());
        fetch.disconnected(THERE);
        assertEquals(State.FAILED, fetch.state());
    }

    @Test
    void reportsInsufficientDiskSpace() {
        fetch.receive(THERE, new FileList(11, List.of(new StoreFile("a", Long.MAX_VALUE))));
        assertEquals(State.FAILED, fetch.state());
        assertTrue(fetch.failure().contains("free some disk space"), fetch.failure());
    }

    @Test
    void deletesIdleSnapshot() {
        server.receive(HERE, new SnapshotRequest(11));
        assertTrue(Files.exists(outgoing));
        environment.advanceMs(CopyServer.IDLE_TIMEOUT_NS / 1_000_000 + 1);
        server.tick();
        assertFalse(Files.exists(outgoing));
        toFetch.clear();
        server.receive(HERE, new ChunkRequest(11, 0, 0));
        assertTrue(decode(toFetch.remove()) instanceof Refusal);
    }

    @Test
    void deletesLeftoverSnapshotOnStart() throws IOException {
        Files.createDirectories(outgoing.resolve("1"));
        Files.writeString(outgoing.resolve("1").resolve("state"), "old");
        CopyServer next =
                new CopyServer(
                        this::snapshot, CopyTest::noLog, outgoing, (to, message) -> true, clock());
        assertFalse(Files.exists(outgoing));
        next.close();
    }

    @Test
    void servesOneSnapshotAtATime() {
        server.receive(HERE, new SnapshotRequest(11));
        toFetch.clear();
        server.receive(THIRD, new SnapshotRequest(12));
        assertTrue(decode(toFetch.remove()) instanceof Refusal);
        assertEquals(1, snapshots);
        // A new request from the same node replaces its previous snapshot.
        server.receive(HERE, new SnapshotRequest(13));
        assertEquals(2, snapshots);
        server.receive(HERE, new CopyMessage.Done(11));
        assertTrue(Files.exists(outgoing));
        server.receive(HERE, new CopyMessage.Done(13));
        assertFalse(Files.exists(outgoing));
    }

    @Test
    void ignoresOutOfRangeChunkRequests() {
        server.receive(HERE, new SnapshotRequest(11));
        toFetch.clear();
        server.receive(HERE, new ChunkRequest(11, 0, large.length));
        server.receive(HERE, new ChunkRequest(11, 0, -1));
        server.receive(HERE, new ChunkRequest(11, -1, 0));
        server.receive(HERE, new ChunkRequest(11, 3, 0));
        assertTrue(toFetch.isEmpty());
    }

    @Test
    void rejectsCorruptMessage() {
        ByteBuffer bytes = new Chunk(5, 2, 7, ByteBuffer.wrap(small)).encode();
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
    void messagesSurviveRoundTrip() {
        List<CopyMessage> messages =
                List.of(
                        new SnapshotRequest(1),
                        new FileList(2, List.of(new StoreFile("a/b", 9), new StoreFile("c", 0))),
                        new Refusal(3, "no"),
                        new ChunkRequest(4, 1, 1L << 40),
                        new Chunk(5, 2, 7, ByteBuffer.wrap(small)),
                        new CopyMessage.Done(6),
                        new CopyMessage.LogRequest(7, 1, ByteBuffer.wrap(small)),
                        new CopyMessage.LogResponse(8, 2, ByteBuffer.wrap(small)));
        for (CopyMessage message : messages) {
            assertEquals(message, decode(message.encode()));
        }
    }

    /** Delivers messages until the download ends, dropping the given percentage. */
    private void run(int lossPercent) {
        for (int i = 0; i < STEPS_MAX && fetch.state() == State.IN_PROGRESS; i++) {
            inFlightMax = Math.max(inFlightMax, toFetch.size());
            ByteBuffer request = transmit(toServer.poll(), lossPercent);
            if (request != null) {
                server.receive(HERE, CopyMessage.decode(request));
            }
            ByteBuffer response = transmit(toFetch.poll(), lossPercent);
            if (response != null) {
                fetch.receive(THERE, CopyMessage.decode(response));
            }
            environment.advanceMs(STEP_MS);
            fetch.tick();
            server.tick();
        }
        toServer.forEach(request -> server.receive(HERE, decode(request)));
    }

    private @Nullable ByteBuffer transmit(@Nullable ByteBuffer message, int lossPercent) {
        if (message == null || random.nextInt(100) >= lossPercent) {
            return message;
        }
        message.put(0, (byte) 99);
        assertThrows(WaystationException.class, () -> CopyMessage.decode(message));
        return null;
    }

    private void advanceTime(long ns) {
        for (long ms = 0; ms <= ns / 1_000_000; ms += STEP_MS) {
            assertEquals(State.IN_PROGRESS, fetch.state());
            environment.advanceMs(STEP_MS);
            fetch.tick();
        }
    }

    private static CopyMessage decode(ByteBuffer bytes) {
        return CopyMessage.decode(bytes);
    }

    private void assertComplete() throws IOException {
        assertEquals(State.COMPLETE, fetch.state(), fetch.failure());
        Path data = directory.resolve("incoming").resolve("data");
        assertArrayEquals(large, Files.readAllBytes(data.resolve("segments").resolve("1")));
        assertArrayEquals(small, Files.readAllBytes(data.resolve("state")));
        assertTrue(Files.exists(data.resolve("snapshot")));
        assertFalse(Files.exists(outgoing), "the snapshot is gone");
    }
}
