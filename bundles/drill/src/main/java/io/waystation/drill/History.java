package io.waystation.drill;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;

/** Records all sends and deliveries of a drill, as reported by the load's threads. Thread-safe. */
public final class History {

    /**
     * The maximum number of recorded sends. Each takes about 400 bytes, and all must fit in the
     * command's heap.
     */
    static final int SENDS_MAX = 1_000_000;

    private final Map<MessageLabel, Send> sends = new ConcurrentHashMap<>();
    private final Queue<ObservedMessage> received = new ConcurrentLinkedQueue<>();
    private final Set<MessageLabel> receivedLabels = ConcurrentHashMap.newKeySet();
    private volatile Set<ObservedMessage> quarantined = Set.of();
    private final AtomicLong acknowledged = new AtomicLong();

    /** Returns whether more sends can be recorded. */
    boolean hasRoom() {
        return sends.size() < SENDS_MAX;
    }

    /** Records the start of a send. Call it before passing the message to the client. */
    Send begin(MessageLabel label) {
        Send send = Send.started(label, System.nanoTime());
        sends.put(label, send);
        return send;
    }

    void end(Send send) {
        sends.put(send.label(), send);
        if (send.isAcknowledged()) {
            acknowledged.incrementAndGet();
        }
    }

    void received(ObservedMessage message) {
        received.add(message);
        receivedLabels.add(message.label());
    }

    /**
     * Records the messages that site failovers have quarantined; consumers need not receive them.
     */
    void quarantined(Set<ObservedMessage> messages) {
        quarantined = messages;
        messages.forEach(message -> receivedLabels.add(message.label()));
    }

    Set<ObservedMessage> quarantined() {
        return quarantined;
    }

    long acknowledgedCount() {
        return acknowledged.get();
    }

    /** Returns the number of acknowledged messages that no consumer has received yet. */
    long unreceivedCount() {
        return acknowledgedSends().filter(send -> !receivedLabels.contains(send.label())).count();
    }

    Stream<Send> acknowledgedSends() {
        return sends.values().stream().filter(Send::isAcknowledged);
    }

    Collection<Send> sends() {
        return List.copyOf(sends.values());
    }

    List<ObservedMessage> received() {
        return new ArrayList<>(received);
    }
}
