package io.waystation.system.drill;

import io.waystation.system.client.Received;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The expected deliveries of scheduled and transactional messages, which are not visible when they
 * are sent. Thread-safe.
 */
final class DeliveryExpectations {
    private final Map<String, Long> later = new ConcurrentHashMap<>();
    private final Set<String> never = ConcurrentHashMap.newKeySet();

    /** Expects the message to become visible, but not before the given time. */
    void later(String key, long notBeforeMs) {
        later.put(key, notBeforeMs);
    }

    /** Expects the message never to become visible, because it was rolled back or recalled. */
    void never(String key) {
        never.add(key);
    }

    /** Returns whether every message that must become visible is in the given set. */
    boolean areAllVisible(Set<String> visible) {
        return visible.containsAll(later.keySet());
    }

    /** Returns a description of each violated expectation. */
    List<String> check(List<Received> stored) {
        Map<String, Long> visibleMs = new HashMap<>();
        stored.forEach(message -> visibleMs.putIfAbsent(message.keys(), message.storedMs()));
        List<String> violations = new ArrayList<>();
        later.forEach((key, notBeforeMs) -> {
            Long atMs = visibleMs.get(key);
            if (atMs == null) {
                violations.add("never came: " + key);
            } else if (atMs < notBeforeMs) {
                violations.add((notBeforeMs - atMs) + " ms too early: " + key);
            }
        });
        Set<String> seen = new HashSet<>(never);
        seen.retainAll(visibleMs.keySet());
        seen.forEach(key -> violations.add("must not be seen: " + key));
        return violations;
    }
}
