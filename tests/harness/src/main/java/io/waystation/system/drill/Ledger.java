package io.waystation.system.drill;

import io.waystation.system.client.ClientFailure;

import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Records the messages that producers sent, and their acknowledgements and failures. Thread-safe.
 */
public final class Ledger {
    private final Set<String> sent = ConcurrentHashMap.newKeySet();
    private final Queue<Acknowledged> acknowledged = new ConcurrentLinkedQueue<>();
    private final ConcurrentMap<Integer, String> failures = new ConcurrentHashMap<>();
    private final AtomicLong acknowledgedCount = new AtomicLong();

    /** Records a message's key. Must be called before the message is sent. */
    public void sending(String key) {
        sent.add(key);
    }

    public void acknowledged(Acknowledged message) {
        acknowledged.add(message);
        acknowledgedCount.incrementAndGet();
    }

    public void failed(ClientFailure failure) {
        failures.putIfAbsent(failure.code(), failure.toString());
    }

    /** Returns the first send failure for each {@link ClientFailure#code}. */
    public Map<Integer, String> failures() {
        return Map.copyOf(failures);
    }

    /** Returns the keys of all sent messages, acknowledged or not. */
    public Set<String> sent() {
        return Set.copyOf(sent);
    }

    public List<Acknowledged> acknowledged() {
        return List.copyOf(acknowledged);
    }

    public long acknowledgedCount() {
        return acknowledgedCount.get();
    }
}
