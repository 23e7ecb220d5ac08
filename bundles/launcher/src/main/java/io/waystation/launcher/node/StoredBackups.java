package io.waystation.launcher.node;

import io.waystation.launcher.home.StartException;
import io.waystation.spi.WaystationException;
import io.waystation.store.lmdb.backup.Backup;

import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;

/** Reads backups without a running node; a damaged one is a {@link StartException}. Stateless. */
public final class StoredBackups {

    private StoredBackups() {}

    /** Returns the backups in a directory. */
    public static List<Backup> read(Path directory) {
        return reportingErrors(() -> Backup.in(directory.toAbsolutePath().normalize()));
    }

    /** Verifies a backup and returns the number of its messages. */
    public static long verify(Backup backup) {
        return reportingErrors(backup::verify);
    }

    static <T> T reportingErrors(Supplier<T> work) {
        try {
            return work.get();
        } catch (WaystationException e) {
            throw new StartException(Objects.requireNonNullElse(e.getMessage(), e.toString()), e);
        }
    }
}
