package io.waystation.migration.remote;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;

/**
 * Loads each value once. Unlike {@code computeIfAbsent}, it holds no lock meanwhile. Thread-safe.
 */
final class Memo<K, V> {
    private final Map<K, V> values = new ConcurrentHashMap<>();

    V get(K key, Function<K, V> load) {
        V value = values.get(key);
        if (value == null) {
            value = load.apply(key);
            values.put(key, value);
        }
        return value;
    }
}
