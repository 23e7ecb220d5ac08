package io.waystation.drlink;

import io.waystation.drlink.protocol.Bandwidth;
import io.waystation.drlink.protocol.RemoteNode;
import io.waystation.drlink.protocol.RemoteSnapshotLog;
import io.waystation.drlink.protocol.SnapshotManifest;
import io.waystation.internal.site.MirrorSeed;
import io.waystation.internal.site.SeedingProgress;
import io.waystation.internal.store.SnapshotAssembly;
import io.waystation.internal.store.SnapshotLog;
import io.waystation.spi.Check;
import io.waystation.spi.WaystationException;
import io.waystation.spi.WaystationException.Category;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/**
 * A resumable download of a snapshot from another node. If this replica already has a part of the
 * snapshot's log, a {@link SnapshotAssembly} builds the log, and only the other files are copied.
 * Not thread-safe.
 */
final class SnapshotDownload implements AutoCloseable {
    /** The disk space to leave free for the journals of this and other groups. */
    private static final long RESERVE_BYTES = 256L << 20;

    private final LinkContext context;
    private final RemoteNode source;
    private final SnapshotManifest manifest;
    private final Bandwidth bandwidth;
    private final Path directory;
    private final SnapshotAssembly.@Nullable Numbering reuse;
    private @Nullable SnapshotAssembly assembly;
    private boolean isPlanned;
    private long copiedBytes;
    private long fileBytes;
    private int file;
    private long offset;

    /**
     * Creates a download.
     *
     * @param reuse how frames are numbered if local records are reused, or null to copy all files
     */
    SnapshotDownload(
            LinkContext context,
            RemoteNode source,
            SnapshotManifest manifest,
            Bandwidth bandwidth,
            SnapshotAssembly.@Nullable Numbering reuse) {
        this.context = context;
        this.reuse = reuse;
        this.source = source;
        this.manifest = manifest;
        this.bandwidth = bandwidth;
        this.directory = context.group().seed().directory().normalize();
    }

    long snapshotId() {
        return manifest.id();
    }

    RemoteNode source() {
        return source;
    }

    SeedingProgress progress() {
        return assembly == null
                ? new SeedingProgress(0, copiedBytes, fileBytes)
                : new SeedingProgress(
                        assembly.reusedBytes(),
                        copiedBytes + assembly.transferredBytes(),
                        fileBytes + assembly.totalBytes());
    }

    /**
     * Continues the download. Returns true when all files are complete, or false if the link stops
     * first.
     */
    boolean resume(Runnable onProgress) {
        try {
            plan();
            checkSpace();
            onProgress.run();
            for (; file < manifest.files().size(); file++, offset = 0) {
                SnapshotManifest.Item item = manifest.files().get(file);
                if (isCopied(item) && !copy(item, onProgress)) {
                    return false;
                }
            }
            return assembly == null || assemble(assembly, onProgress);
        } catch (IOException e) {
            throw new WaystationException(
                    Category.RETRY,
                    "Cannot write the snapshot to " + directory + ": " + e.getMessage(),
                    e);
        }
    }

    private void plan() {
        if (isPlanned) {
            return;
        }
        MirrorSeed seed = context.group().seed();
        if (reuse != null) {
            SnapshotLog log =
                    new RemoteSnapshotLog(
                            source.client(), context.name(), manifest.id(), bandwidth);
            assembly = seed.assemble(log, reuse).orElse(null);
        }
        if (assembly == null) {
            seed.discardReusable();
        }
        fileBytes =
                manifest.files().stream()
                        .filter(this::isCopied)
                        .mapToLong(SnapshotManifest.Item::length)
                        .sum();
        isPlanned = true;
    }

    private boolean isCopied(SnapshotManifest.Item item) {
        return assembly == null || !assembly.builds(item.path());
    }

    private boolean assemble(SnapshotAssembly log, Runnable onProgress) throws IOException {
        while (context.workers().pause(bandwidth.delayMs())) {
            checkSpace();
            boolean isComplete = log.step();
            onProgress.run();
            if (isComplete) {
                return true;
            }
        }
        return false;
    }

    private void checkSpace() throws IOException {
        long logBytes = assembly == null ? 0 : assembly.unwrittenBytes();
        long needed = fileBytes - copiedBytes + logBytes + RESERVE_BYTES;
        if (directory.toFile().getUsableSpace() < needed) {
            throw new IOException("it needs " + needed + " bytes of free disk space");
        }
    }

    private boolean copy(SnapshotManifest.Item item, Runnable onProgress) throws IOException {
        Path path = directory.resolve(item.path()).normalize();
        Check.input(
                path.startsWith(directory) && !path.equals(directory),
                "Illegal path in a snapshot: %s",
                item.path());
        Files.createDirectories(path.getParent());
        try (FileChannel out =
                FileChannel.open(path, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
            while (offset < item.length()) {
                if (!context.workers().pause(bandwidth.delayMs())) {
                    return false;
                }
                ByteBuffer part =
                        source.readFile(context.name(), manifest.id(), file, offset, bandwidth);
                Check.input(
                        part.hasRemaining() && offset + part.remaining() <= item.length(),
                        "The snapshot file %s has changed its length",
                        item.path());
                while (part.hasRemaining()) {
                    int written = out.write(part, offset);
                    offset += written;
                    copiedBytes += written;
                }
                onProgress.run();
            }
        }
        return true;
    }

    @Override
    public void close() {
        if (assembly != null) {
            assembly.close();
        }
    }
}
