package io.waystation.broker.replica;

import io.waystation.broker.replica.CopyMessage.Chunk;
import io.waystation.broker.replica.CopyMessage.ChunkRequest;
import io.waystation.broker.replica.CopyMessage.Done;
import io.waystation.broker.replica.CopyMessage.FileList;
import io.waystation.broker.replica.CopyMessage.LogRequest;
import io.waystation.broker.replica.CopyMessage.LogResponse;
import io.waystation.broker.replica.CopyMessage.Refusal;
import io.waystation.broker.replica.CopyMessage.SnapshotRequest;
import io.waystation.broker.replica.CopyMessage.StoreFile;
import io.waystation.internal.store.SnapshotLog;
import io.waystation.spi.NodeId;
import io.waystation.spi.WaystationException;
import io.waystation.spi.env.NodeClock;
import io.waystation.spi.replication.ReplicaTransport;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.EOFException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Serves snapshots of an open store to other nodes, one at a time. Each snapshot has its own
 * directory, which is deleted when the client finishes, starts a new session or times out. Confined
 * to one executor, which blocks on the disk.
 */
final class CopyServer {
    static final long IDLE_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(60);

    private static final Logger LOG = LoggerFactory.getLogger(CopyServer.class);

    private final Consumer<Path> snapshotWriter;
    private final Function<Path, SnapshotLog> snapshotReader;
    private final Path directory;
    private final ReplicaTransport transport;
    private final NodeClock clock;
    private @Nullable Session session;
    private @Nullable SnapshotLog log;

    /** Kept for repeated requests, because a query can read the frame tables of all segments. */
    private @Nullable LogResponse lastResponse;

    private long lastReceivedNs;

    private record Session(NodeId to, Path snapshot, FileList offer) {
        Path path(int file) {
            return snapshot.resolve(offer.files().get(file).path());
        }
    }

    /**
     * Creates the server and deletes the snapshots left by an earlier run.
     *
     * @param snapshotWriter writes a snapshot of the store into a directory that does not exist yet
     * @param directory the directory for snapshots, on the same file system as the store
     */
    CopyServer(
            Consumer<Path> snapshotWriter,
            Function<Path, SnapshotLog> snapshotReader,
            Path directory,
            ReplicaTransport transport,
            NodeClock clock) {
        this.snapshotWriter = snapshotWriter;
        this.snapshotReader = snapshotReader;
        this.directory = directory;
        this.transport = transport;
        this.clock = clock;
        removeAll();
    }

    void receive(NodeId from, CopyMessage message) {
        Session current = session;
        boolean isCurrentSession =
                current != null
                        && current.to.equals(from)
                        && current.offer.session() == message.session();
        if (isCurrentSession) {
            lastReceivedNs = clock.monotonicNs();
        }
        switch (message) {
            case SnapshotRequest request when current != null && !current.to.equals(from) ->
                    send(
                            from,
                            new Refusal(
                                    request.session(),
                                    "it is sending a snapshot to node " + current.to));
            case SnapshotRequest request ->
                    send(
                            from,
                            isCurrentSession && current != null
                                    ? current.offer
                                    : begin(from, request));
            case ChunkRequest read when isCurrentSession && current != null ->
                    sendChunk(current, read);
            case LogRequest request when isCurrentSession && current != null ->
                    respond(current, request);
            case ChunkRequest _, LogRequest _ ->
                    send(from, new Refusal(message.session(), "it has no such snapshot"));
            case Done done when isCurrentSession -> close();
            default -> {}
        }
    }

    boolean isServing() {
        return session != null;
    }

    void tick() {
        Session current = session;
        if (current != null && clock.monotonicNs() - lastReceivedNs > IDLE_TIMEOUT_NS) {
            LOG.warn("Node {} stopped downloading the snapshot of {}", current.to, directory);
            close();
        }
    }

    /** Ends the current session and deletes its snapshot. */
    void close() {
        session = null;
        lastResponse = null;
        if (log != null) {
            log.close();
            log = null;
        }
        removeAll();
    }

    private CopyMessage begin(NodeId to, SnapshotRequest request) {
        close();
        Path snapshot = directory.resolve(Long.toHexString(request.session()));
        try {
            snapshotWriter.accept(snapshot);
            FileList offer = new FileList(request.session(), files(snapshot));
            session = new Session(to, snapshot, offer);
            lastReceivedNs = clock.monotonicNs();
            LOG.info("Sending a snapshot to node {}: {} files", to, offer.files().size());
            return offer;
        } catch (IOException | UncheckedIOException | WaystationException e) {
            LOG.warn("Failed to create a snapshot for node {}: {}", to, e.toString());
            close();
            return new Refusal(
                    request.session(), "it failed to create a snapshot: " + e.getMessage());
        }
    }

    private static List<StoreFile> files(Path snapshot) throws IOException {
        List<StoreFile> files = new ArrayList<>();
        try (Stream<Path> all = Files.walk(snapshot).filter(Files::isRegularFile).sorted()) {
            for (Path file : (Iterable<Path>) all::iterator) {
                String path = snapshot.relativize(file).toString().replace('\\', '/');
                files.add(new StoreFile(path, Files.size(file)));
            }
        }
        return files;
    }

    private void sendChunk(Session current, ChunkRequest read) {
        boolean isInRange =
                read.file() >= 0
                        && read.file() < current.offer.files().size()
                        && read.offset() >= 0
                        && read.offset() < current.offer.files().get(read.file()).length();
        if (!isInRange) {
            return;
        }
        long left = current.offer.files().get(read.file()).length() - read.offset();
        ByteBuffer bytes = ByteBuffer.allocate((int) Math.min(CopyMessage.CHUNK_BYTES, left));
        try (FileChannel file =
                FileChannel.open(current.path(read.file()), StandardOpenOption.READ)) {
            while (bytes.hasRemaining()) {
                if (file.read(bytes, read.offset() + bytes.position()) < 0) {
                    throw new EOFException("a file of the snapshot has become shorter");
                }
            }
            send(current.to, new Chunk(read.session(), read.file(), read.offset(), bytes.flip()));
        } catch (IOException e) {
            refuse(current, e);
        }
    }

    private void respond(Session current, LogRequest request) {
        try {
            if (log == null) {
                log = snapshotReader.apply(current.snapshot);
            }
            if (lastResponse == null || lastResponse.number() < request.number()) {
                lastResponse =
                        new LogResponse(
                                request.session(),
                                request.number(),
                                PeerLog.serve(log, request.query()));
                lastReceivedNs = clock.monotonicNs();
            }
            send(current.to, lastResponse);
        } catch (RuntimeException e) {
            refuse(current, e);
        }
    }

    private void refuse(Session current, Exception cause) {
        LOG.warn("Failed to read the snapshot for node {}", current.to, cause);
        send(
                current.to,
                new Refusal(current.offer.session(), "it failed to read the snapshot: " + cause));
        close();
    }

    /** Sends a response without checking the result. The client retries if the response is lost. */
    private void send(NodeId to, CopyMessage message) {
        transport.send(to, message.encode());
    }

    private void removeAll() {
        if (!Files.exists(directory)) {
            return;
        }
        try (Stream<Path> all = Files.walk(directory).sorted(Comparator.reverseOrder())) {
            for (Path path : (Iterable<Path>) all::iterator) {
                Files.deleteIfExists(path);
            }
        } catch (IOException | UncheckedIOException e) {
            LOG.warn(
                    "Failed to delete snapshots in {}; will retry at the next start", directory, e);
        }
    }
}
