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
     * node's flush setting. A provider must override this method if {@link #open} can return a
     * store that does not fsync.
     */
    default GroupStore openWithFsync(GroupName group, Path directory) {
        return open(group, directory);
    }

    /** Opens the log of a snapshot for reading. Blocks. */
    default SnapshotLog readSnapshot(Path directory) {
        throw new UnsupportedOperationException("readSnapshot");
    }

    /**
     * Starts building the source's snapshot in a directory from local files. Returns empty if none
     * of their records is proven to be in the source. Blocks.
     */
    default Optional<SnapshotAssembly> assemble(
            Path directory,
            SnapshotAssembly.Reusable local,
            SnapshotLog source,
            SnapshotAssembly.Numbering numbering) {
        return Optional.empty();
    }

    /**
     * Starts an assembly like the method above, with a proof that lets it reuse more.
     *
     * @param provenPosition the position up to which the lineages prove the local log equal to the
     *     source, which may no longer have a record to compare; 0 if they prove nothing
     */
    default Optional<SnapshotAssembly> assemble(
            Path directory,
            SnapshotAssembly.Reusable local,
            long provenPosition,
            SnapshotLog source,
            SnapshotAssembly.Numbering numbering) {
        return assemble(directory, local, source, numbering);
    }
}
