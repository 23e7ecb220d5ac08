package io.waystation.internal.store;

import io.waystation.spi.GroupName;

import org.osgi.annotation.versioning.ProviderType;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * The backup that an offline command reads, whatever its format and location. Not thread-safe.
 * Methods block, and throw a {@link io.waystation.spi.WaystationException} if the backup cannot be
 * read.
 */
@ProviderType
public interface BackupSource extends AutoCloseable {
    /** Returns the ids of all backups at this location, newest first. */
    List<String> available();

    /** Returns the id of the chosen backup, to which the other methods refer. */
    String id();

    List<BackupOrigin> groups();

    /** Returns what the backup may lack. */
    List<String> warnings();

    /** Returns the users and settings, or empty if the backup has none. */
    Optional<BackupSettings> settings();

    /**
     * Durably copies the {@link BackupAttachments} to a file, if the backup has them. It does not
     * verify them.
     */
    void fetchAttachments(Path file) throws IOException;

    /**
     * Returns a local directory with the backup of a group.
     *
     * @param scratch an absent directory for a download, which the caller deletes
     */
    Path fetch(GroupName group, Path scratch);

    /** Like {@link #fetch}, for the earlier backup from which a point in time is replayed. */
    Optional<Path> fetchBase(GroupName group, Path scratch);

    @Override
    void close();
}
