package io.waystation.store.lmdb.backup;

import io.waystation.internal.store.BackupOrigin;
import io.waystation.spi.Check;
import io.waystation.store.lmdb.segment.Segment;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * The base of an incremental backup: an earlier backup whose sealed segment files are hard-linked
 * instead of copied again. Immutable.
 */
public final class BackupBase {
    /** The empty base, which shares no files and is used for a full backup. */
    public static final BackupBase NONE = new BackupBase(Path.of(""), Map.of());

    private static final Logger LOG = LoggerFactory.getLogger(BackupBase.class);

    private final Path directory;
    private final Map<String, BackupFile> files;

    private BackupBase(Path directory, Map<String, BackupFile> files) {
        this.directory = directory;
        this.files = files;
    }

    /**
     * Reads the manifest of the base backup in a directory. Fails with {@code ERROR} unless that
     * backup is from the same group and node as {@code next}.
     */
    public static BackupBase read(Path directory, BackupOrigin next) {
        Manifest manifest = ManifestFile.read(directory);
        BackupOrigin origin = manifest.origin();
        Check.input(
                origin.group().equals(next.group()) && origin.node().equals(next.node()),
                "%s is a backup of group %s on node %s. An incremental backup needs a base from the"
                        + " same replica",
                directory,
                origin.group(),
                origin.node());
        return new BackupBase(
                directory,
                manifest.files().stream()
                        .collect(Collectors.toMap(BackupFile::path, file -> file)));
    }

    /**
     * Returns whether the base backup has an unchanged copy of a store file, which can be
     * hard-linked instead of copied.
     */
    public boolean shares(Path store, Path file) {
        return unchanged(store.relativize(file).toString(), file) != null;
    }

    /**
     * Hard-links the base backup's copy of a file to the target and returns its checksum. Returns
     * empty if the file has changed or cannot be linked. A change is detectable because a sealed
     * segment is never modified, a rewritten one has a new name, and a rebuilt one has a new
     * modification time.
     */
    Optional<String> link(String path, Path source, Path target) {
        BackupFile known = unchanged(path, source);
        if (known == null) {
            return Optional.empty();
        }
        Path earlier = directory.resolve(path);
        try {
            Files.createLink(target, earlier);
            return Optional.of(known.sha256());
        } catch (IOException e) {
            LOG.warn("Cannot link {}, so the file is copied: {}", earlier, e.toString());
            return Optional.empty();
        }
    }

    private @Nullable BackupFile unchanged(String path, Path source) {
        BackupFile known = files.get(path);
        File now = source.toFile();
        File earlier = directory.resolve(path).toFile();
        return known != null
                        && files.containsKey(
                                Path.of(path).resolveSibling(Segment.SEALED_FILE).toString())
                        && earlier.exists()
                        && now.length() == known.bytes()
                        && earlier.length() == known.bytes()
                        && now.lastModified() == earlier.lastModified()
                ? known
                : null;
    }
}
