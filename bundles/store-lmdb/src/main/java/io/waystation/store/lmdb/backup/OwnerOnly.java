package io.waystation.store.lmdb.backup;

import io.waystation.store.lmdb.env.Directories;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;

/** Owner-only file permissions for backups, which contain messages and secrets. */
final class OwnerOnly {
    static final FileAttribute<?> FILE = attribute("rw-------");
    private static final FileAttribute<?> DIRECTORY = attribute("rwx------");

    private OwnerOnly() {}

    private static FileAttribute<?> attribute(String permissions) {
        return PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(permissions));
    }

    /** Durably creates a directory and its missing parents. Existing ones keep their mode. */
    static void createDirectories(Path directory) throws IOException {
        Files.createDirectories(directory, DIRECTORY);
        Directories.create(directory);
    }
}
