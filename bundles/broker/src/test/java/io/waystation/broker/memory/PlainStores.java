package io.waystation.broker.memory;

import io.waystation.internal.store.GroupStore;
import io.waystation.internal.store.GroupStoreProvider;
import io.waystation.internal.store.SnapshotAssembly;
import io.waystation.internal.store.SnapshotLog;
import io.waystation.spi.GroupName;

import java.nio.file.Path;
import java.util.Optional;

/** A provider of stores for tests that use neither snapshots nor a second flush mode. */
public abstract class PlainStores implements GroupStoreProvider {
    @Override
    public GroupStore openWithFsync(GroupName group, Path directory) {
        return open(group, directory);
    }

    @Override
    public SnapshotLog readSnapshot(Path directory) {
        throw new UnsupportedOperationException("readSnapshot");
    }

    @Override
    public Optional<SnapshotAssembly> assemble(
            Path directory,
            SnapshotAssembly.Reusable local,
            long provenPosition,
            SnapshotLog source,
            SnapshotAssembly.Numbering numbering) {
        return Optional.empty();
    }
}
