package io.waystation.management.backup.repository;

import java.util.List;
import java.util.Optional;

/** Calls a listener before each request to another store. */
record ObservedStore(ObjectStore store, Runnable onRequest) implements ObjectStore {
    @Override
    public void put(String key, byte[] content) {
        onRequest.run();
        store.put(key, content);
    }

    @Override
    public Optional<byte[]> get(String key, int bytesMax) {
        onRequest.run();
        return store.get(key, bytesMax);
    }

    @Override
    public List<String> list(String path) {
        onRequest.run();
        return store.list(path);
    }

    @Override
    public List<String> roots() {
        onRequest.run();
        return store.roots();
    }

    @Override
    public void delete(String key) {
        onRequest.run();
        store.delete(key);
    }

    @Override
    public void close() {
        store.close();
    }
}
