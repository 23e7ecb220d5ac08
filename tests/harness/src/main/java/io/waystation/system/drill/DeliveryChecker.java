package io.waystation.system.drill;

import io.waystation.system.client.QueueRef;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Compares acknowledged messages with those read back, assuming that each was sent once. Not
 * thread-safe. It checks that:
 *
 * <ul>
 *   <li>an acknowledged message is stored exactly once, at the acknowledged queue and offset;
 *   <li>an unacknowledged message is stored at most once, and nothing else is stored;
 *   <li>queues have no offset gaps;
 *   <li>each queue keeps the send order of a synchronous producer.
 * </ul>
 */
public final class DeliveryChecker {
    private final Set<String> sent;
    private final List<Acknowledged> acknowledged;
    private final Set<String> ordered;
    private final List<String> violations = new ArrayList<>();

    /**
     * Creates a checker for the messages of one test run.
     *
     * @param sent the keys of all sent messages, acknowledged or not
     * @param ordered the names of the producers that waited for each response before they sent the
     *     next message
     */
    public DeliveryChecker(Set<String> sent, List<Acknowledged> acknowledged, Set<String> ordered) {
        this.sent = sent;
        this.acknowledged = acknowledged;
        this.ordered = ordered;
    }

    /**
     * Checks the messages that were read back, and returns a description of each violation. The
     * list is empty if all checks pass.
     */
    public List<String> check(List<Stored> stored) {
        violations.clear();
        checkAcknowledged(stored);
        checkStored(stored);
        stored.stream()
                .collect(Collectors.groupingBy(Stored::queue, TreeMap::new, Collectors.toList()))
                .forEach(this::checkQueue);
        checkOrder(stored);
        return List.copyOf(violations);
    }

    private void checkAcknowledged(List<Stored> stored) {
        Map<String, Stored> byKey = new HashMap<>();
        stored.forEach(message -> byKey.putIfAbsent(message.key(), message));
        Set<String> locations = new HashSet<>();
        for (Acknowledged message : acknowledged) {
            if (!locations.add(message.queue() + "@" + message.offset())) {
                violations.add("place acknowledged twice: " + message);
            }
            Stored found = byKey.get(message.key());
            if (found == null) {
                violations.add("lost: " + message);
            } else if (!found.queue().equals(message.queue())
                    || found.offset() != message.offset()) {
                violations.add("elsewhere: " + message + " is " + found);
            } else if (!found.msgId().equals(message.msgId())) {
                violations.add("another id: " + message + " is " + found);
            }
        }
    }

    private void checkStored(List<Stored> stored) {
        Set<String> seen = new HashSet<>();
        for (Stored message : stored) {
            if (!sent.contains(message.key())) {
                violations.add("never sent: " + message);
            } else if (!seen.add(message.key())) {
                violations.add("stored again: " + message);
            }
            if (!message.bodyIntact()) {
                violations.add("another body: " + message);
            }
        }
    }

    private void checkQueue(QueueRef queue, List<Stored> stored) {
        List<Long> offsets = stored.stream().map(Stored::offset).sorted().toList();
        for (int i = 0; i < offsets.size(); i++) {
            if (offsets.get(i) != i) {
                violations.add("queue " + queue + " has offset " + offsets.get(i) + " at " + i);
                return;
            }
        }
    }

    /**
     * Checks the order of acknowledged messages only, because a send that timed out may be stored
     * late.
     */
    private void checkOrder(List<Stored> stored) {
        Map<String, Acknowledged> byKey = new HashMap<>();
        acknowledged.stream()
                .filter(message -> ordered.contains(message.producer()))
                .forEach(message -> byKey.put(message.key(), message));
        Map<String, Acknowledged> last = new HashMap<>();
        stored.stream()
                .sorted(Comparator.comparing(Stored::queue).thenComparingLong(Stored::offset))
                .map(message -> byKey.get(message.key()))
                .filter(Objects::nonNull)
                .forEach(message -> {
                    String lane = message.producer() + "@" + message.queue();
                    Acknowledged before = last.put(lane, message);
                    if (before != null && before.sequence() > message.sequence()) {
                        violations.add("out of order: " + message + " after " + before);
                    }
                });
    }
}
