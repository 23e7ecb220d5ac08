package io.waystation.broker.group.storage;

import io.waystation.internal.status.Holding;

import java.util.Collection;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Reports the messages that are kept for an undelete. None is held, because a full disk frees them.
 * Stateless.
 */
public final class DeletedHoldings {
    private DeletedHoldings() {}

    /** Returns a stream that measures all deletions of a name together, when it is reached. */
    public static <T> Stream<Holding> of(
            Collection<T> deleted, Function<T, ?> name, Function<T, Holding> meter) {
        return deleted.stream().collect(Collectors.groupingBy(name)).values().stream()
                .map(sameName -> sum(sameName.stream().map(meter).toList()));
    }

    private static Holding sum(List<Holding> parts) {
        return new Holding(
                Holding.DELETED + parts.getFirst().kind(),
                parts.getFirst().name(),
                parts.stream().mapToLong(Holding::bytes).sum(),
                0,
                "",
                0,
                parts.stream().allMatch(Holding::isMeasured),
                false);
    }
}
