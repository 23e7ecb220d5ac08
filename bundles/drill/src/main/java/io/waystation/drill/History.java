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

/** All sends and receipts of a drill, written down by the threads of the load. Any thread. */
public final class History {

    /** About 400 bytes each: what fits into the memory of the command. */
    static final int SENDS_MAX = 1_000_000;

    private final Map<Label, Send> sends = new ConcurrentHashMap<>();
    private final Queue<Seen> received = new ConcurrentLinkedQueue<>();
    private final Set<Label> receivedLabels = ConcurrentHashMap.newKeySet();
    private volatile Set<Seen> quarantined = Set.of();
    private final AtomicLong acknowledged = new AtomicLong();

    /** Whether there is room for more sends. */
    boolean hasRoom() {
        return sends.size() < SENDS_MAX;
    }

    /** Before a message leaves. */
    Send begin(Label label) {
        Send send = Send.begun(label, System.nanoTime());
        sends.put(label, send);
        return send;
    }

    void end(Send send) {
        sends.put(send.label(), send);
        if (send.isAcknowledged()) {
            acknowledged.incrementAndGet();
        }
    }

    void received(Seen seen) {
        received.add(seen);
        receivedLabels.add(seen.label());
    }

    /** Records what site failovers have moved to quarantine; consumers need not receive it. */
    void quarantined(Set<Seen> messages) {
        quarantined = messages;
        messages.forEach(seen -> receivedLabels.add(seen.label()));
    }

    Set<Seen> quarantined() {
        return quarantined;
    }

    long acknowledgedCount() {
        return acknowledged.get();
    }

    /** How many acknowledged messages no consumer has got yet. */
    long waitingToBeReceived() {
        return acknowledgedSends().filter(send -> !receivedLabels.contains(send.label())).count();
    }

    Stream<Send> acknowledgedSends() {
        return sends.values().stream().filter(Send::isAcknowledged);
    }

    Collection<Send> sends() {
        return List.copyOf(sends.values());
    }

    List<Seen> received() {
        return new ArrayList<>(received);
    }
}
