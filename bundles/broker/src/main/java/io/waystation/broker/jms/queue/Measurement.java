package io.waystation.broker.jms.queue;

import io.waystation.wire.jms.BridgeQueues;
import io.waystation.wire.jms.DestinationPattern;
import io.waystation.wire.jms.JmsAddress;
import io.waystation.wire.jms.JmsField;
import io.waystation.wire.jms.JmsFields;
import io.waystation.wire.jms.JmsFigures;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Measures destinations for one request, within one {@link WorkBudget}. It writes nothing, and
 * reads the store only for a destination whose oldest message may have changed since it was last
 * measured.
 */
public final class Measurement {

    private static final int PAGE_SIZE = 1_000;

    private final QueueStore store;
    private final WorkBudget budget = new WorkBudget();

    public Measurement(QueueStore store) {
        this.store = store;
    }

    /** Returns the response to {@link io.waystation.wire.jms.JmsCommand#MEASURE_DESTINATIONS}. */
    public JmsFields page(JmsFields request) {
        Catalog catalog = store.catalog();
        Collection<Destination> remaining =
                request.has(JmsField.DESTINATION)
                        ? List.of(catalog.get(request.get(JmsField.DESTINATION)))
                        : catalog.destinationsFrom(request.get(JmsField.CURSOR, 0L));
        List<JmsFields> items = new ArrayList<>();
        JmsFigures temporaries = JmsFigures.NONE;
        int visited = 0;
        for (Destination destination : remaining) {
            if (visited >= PAGE_SIZE || budget.isSpent()) {
                return temporaries
                        .toFields()
                        .with(JmsField.ITEMS, items)
                        .with(JmsField.CURSOR, destination.id());
            }
            visited += Math.max(1, destination.subscriptions.size());
            JmsFigures figures = figuresOf(destination, true);
            if (destination.address().isTemporary()) {
                temporaries = temporaries.plus(figures);
            } else {
                items.add(figures.toFields().with(JmsField.DESTINATION, destination.address()));
            }
        }
        return temporaries.plus(catalog.temporaries.retired).toFields().with(JmsField.ITEMS, items);
    }

    /**
     * Returns the response to {@link io.waystation.wire.jms.JmsOperation#MEASURE}. It does not tell
     * a missing destination from one that the client may not see.
     */
    public JmsFields pageForClient(JmsFields request, Predicate<Destination> isVisible) {
        JmsAddress asked = request.get(JmsField.DESTINATION);
        DestinationPattern pattern = DestinationPattern.parse(asked.name());
        boolean isList = DestinationPattern.hasWildcard(asked.name());
        Collection<Destination> remaining =
                isList
                        ? store.catalog().destinationsFrom(request.get(JmsField.CURSOR, 0L))
                        : Stream.ofNullable(store.catalog().find(asked)).toList();
        List<JmsFields> items = new ArrayList<>();
        JmsFields page = new JmsFields();
        int visited = 0;
        for (Destination destination : remaining) {
            if (visited++ >= PAGE_SIZE || budget.isSpent()) {
                page.with(JmsField.CURSOR, destination.id());
                break;
            }
            JmsAddress address = destination.address();
            if (address.kind() == asked.kind()
                    && isPlain(address.name())
                    && pattern.matches(address.name())
                    && !(isList && belongsToBridge(address))
                    && isVisible.test(destination)) {
                visited += Math.max(0, destination.subscriptions.size() - 1);
                items.add(
                        figuresOf(destination, request.is(JmsField.WITH_AGE))
                                .toFields()
                                .with(JmsField.DESTINATION, address));
            }
        }
        return page.with(JmsField.ITEMS, items);
    }

    private boolean belongsToBridge(JmsAddress address) {
        return address.isQueue()
                && BridgeQueues.contains(
                        address.name(),
                        name -> store.catalog().find(JmsAddress.queue(name)) != null);
    }

    /** The topic of a wildcard or composite subscription names others, which have other rules. */
    private static boolean isPlain(String name) {
        return !name.contains(",") && !DestinationPattern.hasWildcard(name);
    }

    private JmsFigures figuresOf(Destination destination, boolean withAge) {
        JmsFigures retired = destination.gauge.retired;
        long enqueued = retired.enqueued();
        long expired = retired.expired();
        long deadLettered = retired.deadLettered();
        long dropped = retired.dropped();
        long depth = 0;
        long held = 0;
        long scheduled = 0;
        long consumers = 0;
        for (Subscription subscription : destination.subscriptions) {
            if (!subscription.spec().isBridge()) {
                Counters counters = subscription.counters;
                enqueued += counters.enqueued;
                expired += counters.expired;
                deadLettered += counters.deadLettered;
                dropped += counters.dropped;
                depth += counters.depth;
                held += subscription.delivering();
                scheduled += counters.scheduled;
                consumers += subscription.consumers;
            }
        }
        long ageMs = depth == 0 ? 0 : JmsFigures.UNKNOWN_AGE;
        if (depth > 0 && withAge) {
            ageMs = oldestAgeMs(destination, enqueued - depth, scheduled > 0);
        }
        return new JmsFigures(
                        depth,
                        ageMs,
                        consumers,
                        enqueued + destination.gauge.passedThrough,
                        expired,
                        deadLettered,
                        destination.gauge.isDeadLetterQueue(
                                destination.address(), store.catalog().policies()))
                .plusStates(held, scheduled)
                .plusLosses(dropped, retired.evicted())
                .plusRepeats(retired.repeats())
                .plusRefused(retired.refused());
    }

    private long oldestAgeMs(Destination destination, long dequeued, boolean hasScheduled) {
        Gauge gauge = destination.gauge;
        // The oldest message stays the same until a message leaves or a scheduled one becomes due.
        if (hasScheduled || gauge.version != dequeued) {
            gauge.oldestSinceMs = OldestMessage.dueSinceMs(store, destination, budget);
            gauge.version = hasScheduled ? -1 : dequeued;
        }
        return Math.max(0, store.clock().wallMs() - gauge.oldestSinceMs);
    }
}
