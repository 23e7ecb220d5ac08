package io.waystation.management.connect;

import io.waystation.client.Settings;

import java.util.List;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/**
 * All topics, or all consumer groups, of the cluster as they are now: brokers are asked each time,
 * but only send what has changed. Any thread.
 *
 * @param <S> settings as brokers have them
 * @param <T> what operators see of them
 */
final class Catalogue<S, T extends Comparable<T>> {

    /** Of more than that nothing is kept, and all of them come each time. */
    private static final int KEPT_MAX = 200_000;

    private final UnaryOperator<Settings<S>> renew;
    private final Function<S, T> shown;
    private Settings<S> known = Settings.unknown();
    private List<T> all = List.of();

    /**
     * @param renew asks brokers for what has changed; answers what it was given if nothing has
     */
    Catalogue(UnaryOperator<Settings<S>> renew, Function<S, T> shown) {
        this.renew = renew;
        this.shown = shown;
    }

    /** By name. */
    synchronized List<T> now() {
        Settings<S> now = renew.apply(known);
        if (now == known) {
            return all;
        }
        List<T> sorted = now.all().values().stream().map(shown).sorted().toList();
        if (sorted.size() <= KEPT_MAX) {
            known = now;
            all = sorted;
        } else {
            known = Settings.unknown();
            all = List.of();
        }
        return sorted;
    }
}
