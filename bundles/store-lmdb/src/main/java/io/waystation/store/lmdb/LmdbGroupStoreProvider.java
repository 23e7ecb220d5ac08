package io.waystation.store.lmdb;

import io.waystation.spi.GroupName;
import io.waystation.spi.store.GroupStore;
import io.waystation.spi.store.GroupStoreProvider;

import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;

import java.nio.file.Path;
import java.util.Map;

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
}
