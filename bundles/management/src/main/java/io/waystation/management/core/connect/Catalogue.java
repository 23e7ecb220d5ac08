package io.waystation.management.core.connect;

import io.waystation.client.Settings;

import java.util.List;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/**
 * A cache of all topics, or all consumer groups, of the cluster. Each read revalidates it with the
 * brokers, which send only changes. Thread-safe.
 *
 * @param <S> the settings type that brokers return
 * @param <T> the type displayed to operators
 */
final class Catalogue<S, T extends Comparable<T>> {

    /**
     * Maximum number of cached entries. A larger list is not cached and is fetched in full each
     * time.
     */
    private static final int CACHED_MAX = 200_000;

    private final UnaryOperator<Settings<S>> refresh;
    private final Function<S, T> converter;
    private Settings<S> cached = Settings.unknown();
    private List<T> all = List.of();

    /**
     * Creates an empty cache.
     *
     * @param refresh fetches changes from the brokers; returns its argument if nothing has changed
     * @param converter converts broker settings to the displayed type
     */
    Catalogue(UnaryOperator<Settings<S>> refresh, Function<S, T> converter) {
        this.refresh = refresh;
        this.converter = converter;
    }

    /** Returns the current settings as the brokers report them. */
    synchronized Settings<S> settings() {
        Settings<S> now = refresh.apply(cached);
        List<T> _ = entries(now);
        return now;
    }

    /** Returns the current entries, sorted by name. */
    synchronized List<T> current() {
        return entries(refresh.apply(cached));
    }

    private List<T> entries(Settings<S> now) {
        if (now == cached) {
            return all;
        }
        List<T> sorted = now.all().values().stream().map(converter).sorted().toList();
        if (sorted.size() <= CACHED_MAX) {
            cached = now;
            all = sorted;
        } else {
            cached = Settings.unknown();
            all = List.of();
        }
        return sorted;
    }
}
