package io.waystation.management.core.connect;

import io.waystation.client.UnknownGroups;

import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Tracks which broker groups the result of one request omits, so that the API and the console can
 * name them for every feature. While work is tracked, the reads of {@link Cluster#admin} return
 * what is known even if a master does not respond. Thread-safe.
 */
public final class Omissions {
    private static final ScopedValue<UnknownGroups> CURRENT = ScopedValue.newInstance();

    /**
     * The result of tracked work.
     *
     * @param groups the broker groups that had no master or did not respond, sorted
     */
    public record Tracked<T>(T value, List<String> groups) {
        public boolean isComplete() {
            return groups.isEmpty();
        }
    }

    private Omissions() {}

    /** Runs work, and returns what it has omitted. Any enclosing tracked work omits that too. */
    public static <T> Tracked<T> track(Supplier<T> work) {
        UnknownGroups unknown = new UnknownGroups();
        T value = ScopedValue.where(CURRENT, unknown).call(work::get);
        current().ifPresent(outer -> unknown.names().forEach(outer::add));
        return new Tracked<>(value, unknown.names());
    }

    /** Runs work without a result, and returns the broker groups that it has omitted. */
    public static List<String> during(Runnable work) {
        return track(
                        () -> {
                            work.run();
                            return true;
                        })
                .groups();
    }

    /** Records that the current work omits a broker group. */
    public static void add(String brokerGroup) {
        current().ifPresent(unknown -> unknown.add(brokerGroup));
    }

    static Optional<UnknownGroups> current() {
        return CURRENT.isBound() ? Optional.of(CURRENT.get()) : Optional.empty();
    }

    /** Starts a task that belongs to the current work on a thread of its own. */
    static void startInheriting(Runnable task) {
        UnknownGroups unknown = current().orElse(null);
        Thread.startVirtualThread(
                unknown == null ? task : () -> ScopedValue.where(CURRENT, unknown).run(task));
    }

    /** Returns a function that belongs to the current work, on whichever thread it runs. */
    static <T, R> Function<T, R> inherited(Function<T, R> step) {
        UnknownGroups unknown = current().orElse(null);
        return unknown == null
                ? step
                : input -> ScopedValue.where(CURRENT, unknown).call(() -> step.apply(input));
    }
}
