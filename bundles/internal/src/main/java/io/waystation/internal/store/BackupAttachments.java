package io.waystation.internal.store;

import io.waystation.internal.file.DurableFiles;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.zip.CRC32;
import java.util.zip.CheckedInputStream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipException;
import java.util.zip.ZipFile;

/** The zip file that holds a backup's plugins and audit log. Stateless. */
public final class BackupAttachments {
    /** The file's name in a backup directory. */
    public static final String IN_BACKUP = "attachments.zip";

    /** The file's name in the data directory of a restored node, until the node has imported it. */
    public static final String PENDING = "restored-attachments.zip";

    private BackupAttachments() {}

    /** Durably writes the file, so that only its owner can read it. */
    public static void write(Path file, DurableFiles.Content content) throws IOException {
        DurableFiles.replace(
                file,
                content,
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
    }

    /**
     * Copies the file from a backup directory. A lost file is copied as empty, which is damaged.
     */
    public static void copy(Path directory, OutputStream out) throws IOException {
        Path file = directory.resolve(IN_BACKUP);
        if (Files.exists(file)) {
            Files.copy(file, out);
        }
    }

    /**
     * Reads the whole file, and checks its checksums.
     *
     * @throws ZipException if it is damaged
     */
    public static void verify(Path file) throws IOException {
        try (ZipFile zip = new ZipFile(file.toFile())) {
            for (ZipEntry entry : zip.stream().toList()) {
                try (CheckedInputStream in =
                        new CheckedInputStream(zip.getInputStream(entry), new CRC32())) {
                    in.transferTo(OutputStream.nullOutputStream());
                    if (in.getChecksum().getValue() != entry.getCrc()) {
                        throw new ZipException("an entry has a wrong checksum");
                    }
                }
            }
        }
    }
}
