package io.waystation.broker.replica;

import io.waystation.broker.replica.CopyMessage.Ask;
import io.waystation.broker.replica.CopyMessage.Done;
import io.waystation.broker.replica.CopyMessage.Offer;
import io.waystation.broker.replica.CopyMessage.Piece;
import io.waystation.broker.replica.CopyMessage.Read;
import io.waystation.broker.replica.CopyMessage.Refusal;
import io.waystation.broker.replica.CopyMessage.StoreFile;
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
import java.util.stream.Stream;

/**
 * Gives copies of an open store to other nodes, one at a time: a snapshot in a folder of its own,
 * which goes when the other is done, asks again, or is silent for too long. For one thread, which
 * waits for the disk.
 */
final class CopyServer {
    static final long SILENCE_MAX_NS = TimeUnit.SECONDS.toNanos(60);

    private static final Logger LOG = LoggerFactory.getLogger(CopyServer.class);

    private final Consumer<Path> store;
    private final Path folder;
    private final ReplicaTransport transport;
    private final NodeClock clock;
    private @Nullable Session session;
    private long heardNs;

    private record Session(NodeId to, Path snapshot, Offer offer) {
        Path path(int file) {
            return snapshot.resolve(offer.files().get(file).path());
        }
    }

    /**
     * @param store makes a snapshot of it in a folder that is not there yet
     * @param folder for snapshots, on the file system of the store; what an earlier life has left
     *     there goes
     */
    CopyServer(Consumer<Path> store, Path folder, ReplicaTransport transport, NodeClock clock) {
        this.store = store;
        this.folder = folder;
        this.transport = transport;
        this.clock = clock;
        removeAll();
    }

    void receive(NodeId from, CopyMessage message) {
        Session now = session;
        boolean isTheirs =
                now != null && now.to.equals(from) && now.offer.session() == message.session();
        if (isTheirs) {
            heardNs = clock.monotonicNs();
        }
        switch (message) {
            case Ask ask when now != null && !now.to.equals(from) ->
                    send(
                            from,
                            new Refusal(
                                    ask.session(), "it is sending a snapshot to node " + now.to));
            case Ask ask -> send(from, isTheirs && now != null ? now.offer : begin(from, ask));
            case Read read when isTheirs && now != null -> give(now, read);
            case Read read -> send(from, new Refusal(read.session(), "it has no such snapshot"));
            case Done done when isTheirs -> close();
            default -> {}
        }
    }

    void tick() {
        Session now = session;
        if (now != null && clock.monotonicNs() - heardNs > SILENCE_MAX_NS) {
            LOG.warn("Node {} stopped downloading the snapshot of {}", now.to, folder);
            close();
        }
    }

    /** What is under way ends. */
    void close() {
        session = null;
        removeAll();
    }

    private CopyMessage begin(NodeId to, Ask ask) {
        close();
        Path snapshot = folder.resolve(Long.toHexString(ask.session()));
        try {
            store.accept(snapshot);
            Offer offer = new Offer(ask.session(), files(snapshot));
            session = new Session(to, snapshot, offer);
            heardNs = clock.monotonicNs();
            LOG.info("Sending a snapshot to node {}: {} files", to, offer.files().size());
            return offer;
        } catch (IOException | UncheckedIOException | WaystationException e) {
            LOG.warn("Failed to create a snapshot for node {}: {}", to, e.toString());
            close();
            return new Refusal(ask.session(), "it failed to create a snapshot: " + e.getMessage());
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

    private void give(Session now, Read read) {
        boolean isThere =
                read.file() >= 0
                        && read.file() < now.offer.files().size()
                        && read.offset() >= 0
                        && read.offset() < now.offer.files().get(read.file()).length();
        if (!isThere) {
            return;
        }
        long left = now.offer.files().get(read.file()).length() - read.offset();
        ByteBuffer bytes = ByteBuffer.allocate((int) Math.min(CopyMessage.PIECE_BYTES, left));
        try (FileChannel file = FileChannel.open(now.path(read.file()), StandardOpenOption.READ)) {
            while (bytes.hasRemaining()) {
                if (file.read(bytes, read.offset() + bytes.position()) < 0) {
                    throw new EOFException("a file of the snapshot has become shorter");
                }
            }
            send(now.to, new Piece(read.session(), read.file(), read.offset(), bytes.flip()));
        } catch (IOException e) {
            LOG.warn("Failed to read the snapshot for node {}", now.to, e);
            send(now.to, new Refusal(read.session(), "it failed to read the snapshot: " + e));
            close();
        }
    }

    /** What is not taken is asked for again. */
    private void send(NodeId to, CopyMessage message) {
        transport.send(to, message.encode());
    }

    private void removeAll() {
        if (!Files.exists(folder)) {
            return;
        }
        try (Stream<Path> all = Files.walk(folder).sorted(Comparator.reverseOrder())) {
            for (Path path : (Iterable<Path>) all::iterator) {
                Files.deleteIfExists(path);
            }
        } catch (IOException | UncheckedIOException e) {
            LOG.warn("Failed to delete snapshots in {}; will retry at the next start", folder, e);
        }
    }
}
