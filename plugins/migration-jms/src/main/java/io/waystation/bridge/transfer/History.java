package io.waystation.bridge.transfer;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/** What the successive transfers of a bridge share in memory. Thread-safe. */
public final class History {
    final AtomicLong moved;

    private final Map<Lane.Source, ConnectionLosses> losses = new ConcurrentHashMap<>();

    /** Creates a history that continues a count of the bridged destination's messages. */
    public History(AtomicLong moved) {
        this.moved = moved;
    }

    ConnectionLosses lossesOf(Lane.Source source) {
        return losses.computeIfAbsent(source, _ -> new ConnectionLosses());
    }
}
