package io.waystation.launcher.cli;

import io.waystation.store.lmdb.backup.Backup;

import java.nio.file.Path;
import java.time.Instant;

/** Backups that lie in a folder, for people. */
public final class BackupTable {

    private BackupTable() {}

    public static Table empty() {
        return new Table(
                "group", "messages", "files", "bytes", "position", "created", "node", "folder");
    }

    public static void add(Table table, Backup backup, long messages, Path folder) {
        table.row(
                backup.origin().group().value(),
                messages,
                backup.files(),
                backup.bytes(),
                backup.position(),
                Instant.ofEpochMilli(backup.origin().timeMs()).toString(),
                backup.origin().node().value(),
                folder.toString());
    }
}
