package io.waystation.launcher.cli;

import io.waystation.launcher.home.StartException;
import io.waystation.spi.WaystationException;
import io.waystation.store.lmdb.backup.Backup;

import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;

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

    public static List<Backup> read(Path folder) {
        return orSay(() -> Backup.in(folder.toAbsolutePath().normalize()));
    }

    public static long verify(Backup backup) {
        return orSay(backup::verify);
    }

    /** What is wrong with a backup is a sentence, and no fault of ours. */
    public static <T> T orSay(Supplier<T> work) {
        try {
            return work.get();
        } catch (WaystationException e) {
            throw new StartException(Objects.requireNonNullElse(e.getMessage(), e.toString()), e);
        }
    }
}
