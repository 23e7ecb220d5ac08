package io.waystation.simulation.contract;

import io.waystation.internal.store.GroupStoreProvider;
import io.waystation.store.lmdb.LmdbGroupStoreProvider;

import java.util.Map;

class LmdbMessageLogTest extends MessageLogContract {
    @Override
    GroupStoreProvider provider() {
        return new LmdbGroupStoreProvider(Map.of("store.state.bytesMax", 64 << 20));
    }
}
