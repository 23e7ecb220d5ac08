package io.waystation.drlink;

import io.waystation.drlink.protocol.SnapshotManifest;
import io.waystation.internal.site.MirrorSeed;
import io.waystation.internal.store.SnapshotLog;
import io.waystation.spi.Check;
import io.waystation.spi.WaystationException;
import io.waystation.spi.WaystationException.Category;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Serves snapshot files to a replica that is being seeded. A primary serves a snapshot that it
 * creates on request, and a mirror serves the one that it has downloaded and staged. Thread-safe.
 */
final class SnapshotExport implements AutoCloseable {
    /** The idle time after which an unread snapshot is deleted, because it pins disk space. */
    private static final long IDLE_NS_MAX = TimeUnit.MINUTES.toNanos(10);

    private final LinkContext context;
    private volatile @Nullable Offer offer;

    /** Guards {@code log}, so that closing the link does not wait while a snapshot is created. */
    private final Object logLock = new Object();

    private @Nullable SnapshotLog log;
    private long usedNs;

    /**
     * Whether this node may have a snapshot to delete. It is initially true, because an earlier run
     * may have left one.
     */
    private boolean hasOwnSnapshot = true;

    private record Offer(Path directory, SnapshotManifest manifest, boolean isStaged) {}

    SnapshotExport(LinkContext context) {
        this.context = context;
    }

    synchronized SnapshotManifest create() {
        close();
        hasOwnSnapshot = true;
        return offer(
                context.group().source().createSnapshot(), new SecureRandom().nextLong(), false);
    }

    synchronized SnapshotManifest staged() {
        MirrorSeed seed = context.group().seed();
        MirrorSeed.Progress progress = seed.progress();
        Check.input(isStaged(progress), "No snapshot is staged");
        return offer(seed.directory(), progress.snapshotId(), true);
    }

    private static boolean isStaged(MirrorSeed.Progress progress) {
        return progress.phase() == MirrorSeed.Phase.STAGED
                || progress.phase() == MirrorSeed.Phase.RETIRED;
    }

    /** Passes the log of the offered snapshot to a reader, which must not keep it. */
    synchronized void readLog(long snapshotId, Consumer<SnapshotLog> reader) {
        synchronized (logLock) {
            Offer current = require(snapshotId);
            if (log == null) {
                log = context.group().seed().readSnapshot(current.directory);
            }
            reader.accept(log);
        }
    }

    private Offer require(long snapshotId) {
        Offer current = offer;
        if (current == null || current.manifest.id() != snapshotId || isWithdrawn(current)) {
            throw new WaystationException(Category.ERROR, "The snapshot is no longer available");
        }
        usedNs = System.nanoTime();
        return current;
    }

    /** Returns whether a staged snapshot has since been installed, cancelled or replaced. */
    private boolean isWithdrawn(Offer current) {
        MirrorSeed.Progress progress = context.group().seed().progress();
        return current.isStaged
                && !(isStaged(progress) && progress.snapshotId() == current.manifest.id());
    }

    synchronized ByteBuffer read(long snapshotId, int file, long offset, int bytesMax) {
        Offer current = require(snapshotId);
        List<SnapshotManifest.Item> files = current.manifest.files();
        Check.input(file >= 0 && file < files.size(), "The snapshot has no file %s", file);
        try (InputStream in =
                Files.newInputStream(current.directory.resolve(files.get(file).path()))) {
            in.skipNBytes(offset);
            return ByteBuffer.wrap(in.readNBytes(bytesMax));
        } catch (IOException e) {
            throw unreadable(e);
        }
    }

    /** Deletes this node's snapshot once the other site has it or has stopped reading it. */
    synchronized void expire() {
        Offer current = offer;
        if (current != null && isWithdrawn(current)) {
            close();
        }
        if (hasOwnSnapshot
                && (current == null
                        || System.nanoTime() - usedNs > IDLE_NS_MAX
                        || hasArrived(current.manifest.id()))) {
            close();
            context.group().source().deleteSnapshot();
            hasOwnSnapshot = false;
        }
    }

    private boolean hasArrived(long snapshotId) {
        return context.topology().replicas(context.options().peerSite(), context.name()).stream()
                .anyMatch(replica -> replica.group().seed().snapshotId() == snapshotId);
    }

    private SnapshotManifest offer(Path directory, long id, boolean isStaged) {
        List<SnapshotManifest.Item> files = new ArrayList<>();
        try (Stream<Path> paths = Files.walk(directory)) {
            for (Path path : paths.filter(Files::isRegularFile).sorted().toList()) {
                files.add(
                        new SnapshotManifest.Item(
                                directory.relativize(path).toString(), Files.size(path)));
            }
        } catch (IOException e) {
            throw unreadable(e);
        }
        SnapshotManifest manifest = new SnapshotManifest(id, files);
        close();
        offer = new Offer(directory, manifest, isStaged);
        usedNs = System.nanoTime();
        return manifest;
    }

    /** Withdraws the current offer. Another one can follow. */
    @Override
    public void close() {
        synchronized (logLock) {
            offer = null;
            if (log != null) {
                log.close();
                log = null;
            }
        }
    }

    private static WaystationException unreadable(IOException cause) {
        return new WaystationException(Category.ERROR, "Cannot read the snapshot: " + cause, cause);
    }
}
