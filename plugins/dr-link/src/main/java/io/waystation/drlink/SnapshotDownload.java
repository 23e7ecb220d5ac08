package io.waystation.drlink;

import io.waystation.drlink.protocol.Bandwidth;
import io.waystation.drlink.protocol.RemoteNode;
import io.waystation.drlink.protocol.SnapshotManifest;
import io.waystation.spi.Check;
import io.waystation.spi.WaystationException;
import io.waystation.spi.WaystationException.Category;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/** A resumable download of a snapshot's files from another node. Not thread-safe. */
final class SnapshotDownload {
    /** The disk space to leave free for the journals of this and other groups. */
    private static final long RESERVE_BYTES = 256L << 20;

    private final LinkContext context;
    private final RemoteNode source;
    private final SnapshotManifest manifest;
    private final Bandwidth bandwidth;
    private final Path directory;
    private int file;
    private long offset;

    SnapshotDownload(
            LinkContext context,
            RemoteNode source,
            SnapshotManifest manifest,
            Bandwidth bandwidth) {
        this.context = context;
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

    /**
     * Continues the download. Returns true when all files are complete, or false if the link stops
     * first.
     */
    boolean resume(Runnable onProgress) {
        try {
            checkSpace();
            for (; file < manifest.files().size(); file++, offset = 0) {
                if (!copy(manifest.files().get(file), onProgress)) {
                    return false;
                }
            }
            return true;
        } catch (IOException e) {
            throw new WaystationException(
                    Category.RETRY,
                    "Cannot write the snapshot to " + directory + ": " + e.getMessage(),
                    e);
        }
    }

    private void checkSpace() throws IOException {
        long needed =
                manifest.files().stream().skip(file).mapToLong(SnapshotManifest.Item::length).sum()
                        - offset
                        + RESERVE_BYTES;
        if (Files.getFileStore(directory).getUsableSpace() < needed) {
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
                    offset += out.write(part, offset);
                }
                onProgress.run();
            }
        }
        return true;
    }
}
