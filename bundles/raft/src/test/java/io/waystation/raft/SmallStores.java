package io.waystation.raft;

import io.waystation.internal.store.GroupStore;
import io.waystation.internal.store.GroupStoreProvider;
import io.waystation.spi.GroupName;
import io.waystation.store.lmdb.LmdbGroupStoreProvider;

import java.nio.file.Path;
import java.util.Map;

/**
 * Opens real stores with small journal files and segments, so that tests exercise every storage
 * tier.
 */
public final class SmallStores {
    public static final GroupStoreProvider PROVIDER =
            new LmdbGroupStoreProvider(
                    Map.of(
                            "store.journal.fileBytes", "1048576",
                            "store.journal.firstFileBytes", "65536",
                            "store.journal.bytesMax", "8388608",
                            "store.tail.bytes", "4194304",
                            "store.segment.bytes", "1048576",
                            "store.lmdb.bytes", "65536",
                            "store.lmdb.intervalMs", "20"));

    private SmallStores() {}

    public static GroupStore open(Path directory) {
        return PROVIDER.open(new GroupName("test"), directory);
    }
}
