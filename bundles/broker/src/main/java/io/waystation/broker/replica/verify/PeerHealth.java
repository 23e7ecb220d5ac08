package io.waystation.broker.replica.verify;

import io.waystation.broker.replica.verify.DigestMessage.State;
import io.waystation.spi.NodeId;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** The health that each peer last reported for its own replica. Thread-safe. */
final class PeerHealth {
    private final Map<NodeId, State> states = new ConcurrentHashMap<>();

    void reported(NodeId peer, State state) {
        states.put(peer, state);
    }

    void forget(NodeId peer) {
        states.remove(peer);
    }

    /**
     * Returns whether a peer's last report showed no damage or divergence; false if it has not
     * reported.
     */
    boolean isHealthy(NodeId peer) {
        State state = states.get(peer);
        return state == State.CONSISTENT || state == State.DISPUTED;
    }
}
