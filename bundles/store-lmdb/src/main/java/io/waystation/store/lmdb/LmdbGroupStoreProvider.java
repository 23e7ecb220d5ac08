package io.waystation.store.lmdb;

import io.waystation.internal.store.GroupStore;
import io.waystation.internal.store.GroupStoreProvider;
import io.waystation.internal.store.SnapshotAssembly;
import io.waystation.internal.store.SnapshotLog;
import io.waystation.spi.GroupName;
import io.waystation.store.lmdb.assembly.LogAssembly;
import io.waystation.store.lmdb.assembly.StoredLog;

import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;

import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;

/**
 * The OSGi service that opens a node's group stores, configured by {@link StoreSettings}.
 * Thread-safe.
 */
@Component(configurationPid = "io.waystation.store")
public final class LmdbGroupStoreProvider implements GroupStoreProvider {
    private final StoreSettings settings;

    @Activate
    public LmdbGroupStoreProvider(Map<String, Object> properties) {
        this(StoreSettings.of(properties));
    }

    LmdbGroupStoreProvider(StoreSettings settings) {
        this.settings = settings;
    }

    @Override
    public GroupStore open(GroupName group, Path directory) {
        return LmdbGroupStore.open(group, directory, settings);
    }

    @Override
    public GroupStore openWithFsync(GroupName group, Path directory) {
        return LmdbGroupStore.open(group, directory, settings.withFsync());
    }

    @Override
    public SnapshotLog readSnapshot(Path directory) {
        return new StoredLog(directory);
    }

    @Override
    public Optional<SnapshotAssembly> assemble(
            Path directory,
            SnapshotAssembly.Reusable local,
            long provenPosition,
            SnapshotLog source,
            SnapshotAssembly.Numbering numbering) {
        return LogAssembly.start(
                new LogAssembly.Target(
                        directory, settings.segmentBytesIn(directory), settings.stateBytesMax()),
                local,
                provenPosition,
                source,
                numbering);
    }
}
