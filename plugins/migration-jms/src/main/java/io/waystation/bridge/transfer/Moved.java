package io.waystation.bridge.transfer;

import io.waystation.wire.jms.JmsAddress;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/** Counts the messages that a bridge has moved on this node. Thread-safe. */
public final class Moved {
    private final AtomicLong total = new AtomicLong();
    private final Map<String, Long> byDestination = new ConcurrentHashMap<>();

    void add(JmsAddress local, long messages) {
        total.addAndGet(messages);
        byDestination.merge(local.name(), messages, Long::sum);
    }

    public long total() {
        return total.get();
    }

    long of(String destination) {
        return byDestination.getOrDefault(destination, 0L);
    }
}
