package io.waystation.launcher.cli;

import io.waystation.store.lmdb.backup.Backup;

import java.nio.file.Path;
import java.time.Instant;

/** Formats stored backups as a table. Stateless. */
public final class BackupTable {

    private BackupTable() {}

    public static Table empty() {
        return new Table(
                "group", "messages", "files", "bytes", "position", "created", "node", "folder");
    }

    public static void add(Table table, Backup backup, long messages, Path directory) {
        table.row(
                backup.origin().group().value(),
                messages,
                backup.files(),
                backup.bytes(),
                backup.position(),
                Instant.ofEpochMilli(backup.origin().timeMs()).toString(),
                backup.origin().node().value(),
                directory.toString());
    }
}
