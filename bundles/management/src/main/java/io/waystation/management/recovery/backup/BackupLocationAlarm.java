package io.waystation.management.recovery.backup;

import io.waystation.internal.alarm.NodeAlarmSource;
import io.waystation.spi.alarm.ReplicaAlarm;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * Raises an alarm if backups are stored inside the data directory, because they would be lost
 * together with it. Thread-safe.
 */
final class BackupLocationAlarm implements NodeAlarmSource {
    static final String KIND = "BACKUP_IN_DATA";

    private final Path data;
    private volatile @Nullable ReplicaAlarm scheduled;
    private volatile @Nullable ReplicaAlarm newest;

    BackupLocationAlarm(Path data) {
        this.data = data;
    }

    /**
     * Checks the directory of the scheduled backups, and raises or clears the alarm for it.
     * Performs blocking disk I/O.
     */
    void setScheduled(Path directory) {
        scheduled = alarm(directory, "Set backup.directory to a directory on another disk.");
    }

    /**
     * Checks the directory of the newest successful backup, and raises or clears the alarm for it.
     * Performs blocking disk I/O.
     */
    void setNewest(Path directory) {
        newest = alarm(directory, "Take a backup on another disk with 'waystation backup create'.");
    }

    @Override
    public List<ReplicaAlarm> alarms() {
        return Stream.of(scheduled, newest).filter(Objects::nonNull).limit(1).toList();
    }

    private @Nullable ReplicaAlarm alarm(Path directory, String advice) {
        return resolved(directory).startsWith(resolved(data))
                ? new ReplicaAlarm(
                        KIND,
                        "",
                        0,
                        "The backup directory %s is inside the data directory and would be lost with it. %s"
                                .formatted(directory, advice))
                : null;
    }

    /** Resolves symbolic links in the leading part of the path that already exists on disk. */
    private static Path resolved(Path path) {
        Path absolute = path.toAbsolutePath().normalize();
        for (Path known = absolute; known != null; known = known.getParent()) {
            if (Files.exists(known)) {
                try {
                    return known.toRealPath().resolve(known.relativize(absolute));
                } catch (IOException unreadable) {
                    return absolute;
                }
            }
        }
        return absolute;
    }
}
