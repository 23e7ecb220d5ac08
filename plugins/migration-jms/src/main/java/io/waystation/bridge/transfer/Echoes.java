package io.waystation.bridge.transfer;

import io.waystation.bridge.home.HomeLink;
import io.waystation.bridge.home.StateRecord;
import io.waystation.wire.jms.JmsAddress;
import io.waystation.wire.jms.JmsField;
import io.waystation.wire.jms.JmsFields;
import io.waystation.wire.jms.JmsOperation;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.SequencedMap;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;

/**
 * Recognizes the <em>echoes</em> of a topic: the messages that the opposite bridge has published at
 * the remote broker. Applications copy properties, so only the message id is evidence. Before each
 * commit, that bridge lists the ids in a queue, which an inbound lane reads
 * (docs/design/plugins.md#evidence-for-skipping-a-message). Not thread-safe.
 */
final class Echoes {
    /** Beyond this number of ids in memory, the oldest are forgotten, and their messages cross. */
    private static final int HELD_MAX = 20_000;

    private static final String TYPE = "sent";
    private static final int LOADED_RECORDS_MAX = 100;

    private final HomeLink home;
    private final long consumer;
    private final Queue<JmsFields> arrived = new ConcurrentLinkedQueue<>();

    /** The ids that each record still expects, by its delivery, oldest first. */
    private final SequencedMap<Long, Set<String>> records = new LinkedHashMap<>();

    private final Map<String, Long> deliveryById = new HashMap<>();
    private final List<String> uncommitted = new ArrayList<>();
    private long latestMs;

    Echoes(HomeLink home, JmsAddress queue) {
        this.home = home;
        consumer = home.consume(new JmsFields().with(JmsField.DESTINATION, queue), arrived::add);
    }

    /** Stores the remote ids of messages whose {@link Marks#CROSSED_AT} is the given time. */
    static void announce(HomeLink home, JmsAddress queue, long crossedMs, Collection<String> ids) {
        JmsFields envelope = StateRecord.of(TYPE, ids).envelope(queue);
        home.send(envelope.with(JmsField.TIMESTAMP, crossedMs), List.of(), Set.of());
    }

    /** Returns whether the opposite bridge has sent this very message. */
    boolean recognizes(String id, long crossedMs) {
        // The time only keeps a copy from pushing the ids of a long backlog out of memory.
        while (!deliveryById.containsKey(id)) {
            boolean isPassed = latestMs > crossedMs && deliveryById.size() >= HELD_MAX;
            if (isPassed || !load()) {
                return false;
            }
        }
        uncommitted.add(id);
        return true;
    }

    /** Forgets the recognized ids, once the source has committed their consumption. */
    void settle() {
        for (String id : uncommitted) {
            Long delivery = deliveryById.remove(id);
            Set<String> expected = delivery == null ? null : records.get(delivery);
            if (delivery != null && expected != null && expected.remove(id) && expected.isEmpty()) {
                forget(delivery);
            }
        }
        uncommitted.clear();
    }

    /** Reads the next record, and returns false if there is none. */
    private boolean load() {
        if (arrived.isEmpty()) {
            home.drain(consumer, LOADED_RECORDS_MAX, Lane.BATCH_BYTES);
        }
        JmsFields next = arrived.poll();
        if (next == null) {
            return false;
        }
        while (deliveryById.size() >= HELD_MAX) {
            forget(records.firstEntry().getKey());
        }
        JmsFields envelope = home.read(next);
        StateRecord sent = StateRecord.in(envelope);
        if (sent.type().equals(TYPE)) {
            long delivery = next.get(JmsField.DELIVERY_ID);
            latestMs = envelope.get(JmsField.TIMESTAMP, 0L);
            records.put(delivery, new HashSet<>(sent.values()));
            sent.values().forEach(id -> deliveryById.put(id, delivery));
        }
        return true;
    }

    private void forget(long delivery) {
        records.getOrDefault(delivery, Set.of()).forEach(deliveryById::remove);
        records.remove(delivery);
        home.post(
                JmsOperation.ACKNOWLEDGE,
                new JmsFields().with(JmsField.DELIVERY_IDS, new long[] {delivery}));
    }
}
