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
    private final Snapshot<S, T> empty = new Snapshot<>(Settings.unknown(), List.of());
    private volatile Snapshot<S, T> cached = empty;

    private record Snapshot<S, T>(Settings<S> settings, List<T> sorted) {}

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
    Settings<S> settings() {
        return read().settings;
    }

    /** Returns the current entries, sorted by name. */
    List<T> current() {
        return read().sorted;
    }

    /** Holds no lock, so that readers do not wait for a silent master one after another. */
    private Snapshot<S, T> read() {
        Snapshot<S, T> known = cached;
        Settings<S> settings = refresh.apply(known.settings);
        if (settings == known.settings) {
            return known;
        }
        Snapshot<S, T> now =
                new Snapshot<>(
                        settings,
                        settings.all().values().stream().map(converter).sorted().toList());
        cached = now.sorted.size() <= CACHED_MAX ? now : empty;
        return now;
    }
}
