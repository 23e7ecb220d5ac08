package io.waystation.bridge.transfer;

import io.waystation.wire.jms.JmsAddress;

import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** What the successive transfers of a bridge share in memory. Thread-safe. */
public final class History {
    final Moved moved;
    final Peers peers;
    private final Map<List<?>, ConnectionLosses> losses = new ConcurrentHashMap<>();

    /** Creates a history that continues a count of the bridged messages. */
    public History(Moved moved, Peers peers) {
        this.moved = moved;
        this.peers = peers;
    }

    ConnectionLosses lossesOf(Lane.Source source, JmsAddress local) {
        return losses.computeIfAbsent(List.of(source, local), _ -> new ConnectionLosses());
    }
}
