package io.waystation.store.lmdb;

import io.waystation.internal.store.GroupStore;

/** Lets tests in other packages observe a store's in-memory cache of recent records. */
public final class StoreCache {
    private StoreCache() {}

    /** Returns the size of the cache, which is zero once the store is closed. */
    public static long bytesInUse(GroupStore store) {
        return ((LmdbGroupStore) store).sources().tail().bytesInUse();
    }
}
