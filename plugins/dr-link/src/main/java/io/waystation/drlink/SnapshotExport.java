package io.waystation.drlink;

import io.waystation.drlink.protocol.SnapshotManifest;
import io.waystation.spi.Check;
import io.waystation.spi.WaystationException;
import io.waystation.spi.WaystationException.Category;
import io.waystation.spi.site.MirrorSeed;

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
import java.util.stream.Stream;

/**
 * Serves snapshot files to a replica that is being seeded. A primary serves a snapshot that it
 * creates on request, and a mirror serves the one that it has downloaded and staged. Thread-safe.
 */
final class SnapshotExport {
    /** The idle time after which an unread snapshot is deleted, because it pins disk space. */
    private static final long IDLE_NS_MAX = TimeUnit.MINUTES.toNanos(10);

    private final LinkContext context;
    private @Nullable Offer offer;
    private long usedNs;

    /**
     * Whether this node may have a snapshot to delete. It is initially true, because an earlier run
     * may have left one.
     */
    private boolean hasOwnSnapshot = true;

    private record Offer(Path directory, SnapshotManifest manifest) {}

    SnapshotExport(LinkContext context) {
        this.context = context;
    }

    synchronized SnapshotManifest create() {
        offer = null;
        hasOwnSnapshot = true;
        return offer(context.group().source().createSnapshot(), new SecureRandom().nextLong());
    }

    synchronized SnapshotManifest staged() {
        MirrorSeed seed = context.group().seed();
        MirrorSeed.Progress progress = seed.progress();
        Check.input(
                progress.phase() == MirrorSeed.Phase.STAGED
                        || progress.phase() == MirrorSeed.Phase.RETIRED,
                "No snapshot is staged");
        return offer(seed.directory(), progress.snapshotId());
    }

    synchronized ByteBuffer read(long snapshotId, int file, long offset, int bytesMax) {
        Offer current = offer;
        if (current == null || current.manifest.id() != snapshotId) {
            throw new WaystationException(Category.ERROR, "The snapshot is no longer available");
        }
        List<SnapshotManifest.Item> files = current.manifest.files();
        Check.input(file >= 0 && file < files.size(), "The snapshot has no file %s", file);
        usedNs = System.nanoTime();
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
        if (hasOwnSnapshot
                && (offer == null
                        || System.nanoTime() - usedNs > IDLE_NS_MAX
                        || hasArrived(offer.manifest.id()))) {
            offer = null;
            context.group().source().deleteSnapshot();
            hasOwnSnapshot = false;
        }
    }

    private boolean hasArrived(long snapshotId) {
        return context.topology().replicas(context.options().peerSite(), context.name()).stream()
                .anyMatch(replica -> replica.group().seed().snapshotId() == snapshotId);
    }

    private SnapshotManifest offer(Path directory, long id) {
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
        offer = new Offer(directory, manifest);
        usedNs = System.nanoTime();
        return manifest;
    }

    private static WaystationException unreadable(IOException cause) {
        return new WaystationException(Category.ERROR, "Cannot read the snapshot: " + cause, cause);
    }
}
