package io.waystation.bridge.transfer;

import io.waystation.wire.jms.JmsAddress;

import org.jspecify.annotations.Nullable;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.Set;

/**
 * The messages that have lately left a destination with a copy route for one remote broker. It is
 * kept only in memory, because forgetting one merely repeats its copies. Thread-safe.
 */
final class Crossings {
    private static final int HELD_MAX = 50_000;

    /**
     * A message that the remote broker has committed.
     *
     * @param assumed the destinations into which that broker is known to copy
     * @param leaving the destinations and patterns that outbound bridges were moving
     */
    record Crossing(String remoteId, Set<JmsAddress> assumed, List<JmsAddress> leaving) {}

    private record Key(JmsAddress source, String id) {}

    /** The messages of one source and priority leave in the order of their arrival. */
    private record Line(JmsAddress source, int priority) {}

    private final SequencedMap<Key, Crossing> crossings = new LinkedHashMap<>();
    private final Map<Line, Long> latestArrivals = new HashMap<>();

    synchronized void add(JmsAddress source, String id, Crossing crossing) {
        crossings.putLast(new Key(source, id), crossing);
        if (crossings.size() > HELD_MAX) {
            crossings.pollFirstEntry();
        }
    }

    synchronized @Nullable Crossing find(JmsAddress source, String id) {
        return crossings.get(new Key(source, id));
    }

    synchronized void pass(JmsAddress source, int priority, long arrival) {
        latestArrivals.merge(new Line(source, priority), arrival, Math::max);
    }

    /** Returns whether a source's bridge has taken a message that arrived later. */
    synchronized boolean hasPassed(JmsAddress source, int priority, long arrival) {
        return latestArrivals.getOrDefault(new Line(source, priority), 0L) > arrival;
    }
}
