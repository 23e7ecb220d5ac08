package io.waystation.interop;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongPredicate;
import java.util.stream.LongStream;

/** What one producer and its consumer experience with their numbered messages. Thread-safe. */
final class Flow {
    private final String name;
    private final int keys;
    private final Map<Long, Instant> sent = new HashMap<>();
    private final Map<Long, Instant> received = new HashMap<>();
    private final Map<Long, Long> lastOfKey = new HashMap<>();
    private final List<String> faults = new ArrayList<>();
    private Instant lastSend = Instant.now();
    private Duration sendPause = Duration.ZERO;
    private boolean hasEnded;

    /**
     * Creates an empty record.
     *
     * @param keys messages whose numbers are equal modulo this must arrive in order; 0 for no order
     */
    Flow(String name, int keys) {
        this.name = name;
        this.keys = keys;
    }

    synchronized void sent(long number) {
        if (!hasEnded) {
            Instant now = Instant.now();
            sent.put(number, now);
            sendPause = Collections.max(List.of(sendPause, Duration.between(lastSend, now)));
            lastSend = now;
        }
    }

    synchronized void failed(long number, String cause) {
        faults.add(Instant.now() + " " + name + " " + number + ": " + cause);
    }

    synchronized void received(long number) {
        boolean isFirst = received.putIfAbsent(number, Instant.now()) == null;
        if (isFirst && keys > 0 && lastOfKey.merge(number % keys, number, Math::max) != number) {
            failed(number, "a later message overtook it");
        }
    }

    /** Returns whether 25 consecutive messages have been sent and received since a moment. */
    synchronized boolean flowsSince(Instant start) {
        LongPredicate arrived =
                number ->
                        sent.getOrDefault(number, start).isAfter(start)
                                && received.containsKey(number);
        return sent.keySet().stream()
                .anyMatch(first -> LongStream.range(first, first + 25).allMatch(arrived));
    }

    /** Forgets the start of the clients, during which consumers have no queues yet. */
    synchronized void begin() {
        sent.clear();
        faults.clear();
        sendPause = Duration.ZERO;
    }

    /** Ignores later sends, and returns the messages that have not arrived yet. */
    synchronized List<Long> end() {
        hasEnded = true;
        return sent.keySet().stream().filter(number -> !received.containsKey(number)).toList();
    }

    synchronized List<String> faults() {
        return List.copyOf(faults);
    }

    @Override
    public synchronized String toString() {
        long delayMs =
                sent.entrySet().stream()
                        .mapToLong(each ->
                                Duration.between(
                                                each.getValue(),
                                                received.getOrDefault(each.getKey(), Instant.now()))
                                        .toMillis())
                        .max()
                        .orElse(0);
        return "%s: %d sent, %d faults, longest send interval %d ms, longest delivery %d ms"
                .formatted(name, sent.size(), faults.size(), sendPause.toMillis(), delayMs);
    }
}
