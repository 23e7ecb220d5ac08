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
 * Compares what was acknowledged with what was read back, for messages that were each sent once: an
 * acknowledged one is there, where its answer said, once; one that was not answered is there once
 * or not at all; nothing else is there; queues have no holes; what one producer sent one after the
 * other is in that order in each queue.
 */
public final class DeliveryChecker {
    private final Set<String> sent;
    private final List<Acknowledged> acknowledged;
    private final Set<String> ordered;
    private final List<String> violations = new ArrayList<>();

    /**
     * @param sent keys of all messages, answered or not
     * @param ordered producers that waited for each answer before they sent the next message
     */
    public DeliveryChecker(Set<String> sent, List<Acknowledged> acknowledged, Set<String> ordered) {
        this.sent = sent;
        this.acknowledged = acknowledged;
        this.ordered = ordered;
    }

    /** What is wrong, a sentence each; empty when all is well. */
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
        Set<String> places = new HashSet<>();
        for (Acknowledged message : acknowledged) {
            if (!places.add(message.queue() + "@" + message.offset())) {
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

    /** Only what was acknowledged: a send that was given up may have arrived late. */
    private void checkOrder(List<Stored> stored) {
        Map<String, Acknowledged> byKey = new HashMap<>();
        acknowledged.stream()
                .filter(message -> ordered.contains(message.producer()))
                .forEach(message -> byKey.put(message.key(), message));
        Map<String, Acknowledged> last = new HashMap<>();
        stored.stream()
                .sorted(Comparator.comparing(Stored::queue).thenComparing(Stored::offset))
                .map(message -> byKey.get(message.key()))
                .filter(Objects::nonNull)
                .forEach(
                        message -> {
                            String lane = message.producer() + "@" + message.queue();
                            Acknowledged before = last.put(lane, message);
                            if (before != null && before.sequence() > message.sequence()) {
                                violations.add("out of order: " + message + " after " + before);
                            }
                        });
    }
}
