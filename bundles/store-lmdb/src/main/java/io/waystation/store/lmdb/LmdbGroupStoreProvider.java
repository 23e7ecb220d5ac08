package io.waystation.store.lmdb;

import io.waystation.spi.GroupName;
import io.waystation.spi.store.GroupStore;
import io.waystation.spi.store.GroupStoreProvider;

import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;

import java.nio.file.Path;
import java.util.Map;

/** The storage service of a node. Its settings are those of {@link StoreSettings}. */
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
    public GroupStore open(GroupName group, Path folder) {
        return LmdbGroupStore.open(group, folder, settings);
    }

    @Override
    public GroupStore openWithFsync(GroupName group, Path folder) {
        return LmdbGroupStore.open(group, folder, settings.withFsync());
    }
}
