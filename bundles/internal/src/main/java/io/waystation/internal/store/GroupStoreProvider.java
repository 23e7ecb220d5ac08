package io.waystation.internal.store;

import io.waystation.spi.GroupName;
import io.waystation.spi.WaystationException;

import org.osgi.annotation.versioning.ProviderType;

import java.nio.file.Path;
import java.util.Optional;

/** The storage bundle's service for opening a node's stores. Thread-safe. */
@ProviderType
public interface GroupStoreProvider {

    /**
     * Opens or creates a group's store, recovering after a crash. Blocks.
     *
     * @throws WaystationException {@code ERROR} if another process has it open; {@code FATAL} if it
     *     cannot be read
     * @throws StoreDamagedException if a file that it needs is missing or damaged
     */
    GroupStore open(GroupName group, Path directory);

    /**
     * Opens a store whose log fsyncs before it reports an append as durable, regardless of the
     * node's flush setting.
     */
    GroupStore openWithFsync(GroupName group, Path directory);

    /** Opens the log of a snapshot for reading. Blocks. */
    SnapshotLog readSnapshot(Path directory);

    /**
     * Starts building the source's snapshot in a directory from local files. Returns empty if none
     * of their records is proven to be in the source. Blocks.
     *
     * @param provenPosition the position up to which the lineages prove the local log equal to the
     *     source, which may no longer have a record to compare; 0 if they prove nothing
     */
    Optional<SnapshotAssembly> assemble(
            Path directory,
            SnapshotAssembly.Reusable local,
            long provenPosition,
            SnapshotLog source,
            SnapshotAssembly.Numbering numbering);
}
