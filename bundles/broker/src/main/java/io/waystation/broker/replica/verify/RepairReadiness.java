package io.waystation.broker.replica.verify;

import io.waystation.broker.group.GroupEngine;
import io.waystation.broker.group.GroupStatus;
import io.waystation.broker.replica.verify.DigestMessage.Response;
import io.waystation.spi.NodeId;
import io.waystation.spi.replication.GroupOptions;

import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Decides when a damaged replica may leave its group to be rebuilt. Unlike a diverged one, it is
 * still useful, so it stays until the others can accept writes without it. Not thread-safe.
 */
final class RepairReadiness {
    private static final int ROUNDS_PER_HAND_OVER = 20;

    private final GroupEngine engine;
    private final GroupOptions defaults;
    private final Map<NodeId, Response> responses = new TreeMap<>();
    private int roundsAsMaster;

    RepairReadiness(GroupEngine engine, GroupOptions defaults) {
        this.engine = engine;
        this.defaults = defaults;
    }

    void accept(NodeId peer, Response response) {
        responses.put(peer, response);
    }

    /** Returns whether this round's responses allow the rebuild. A master hands over first. */
    boolean endRound() {
        GroupStatus own = engine.status();
        boolean isMaster = own.role() == GroupStatus.Role.MASTER;
        Set<NodeId> inSync = new TreeSet<>(isMaster ? own.inSync() : Set.of());
        responses.values().forEach(response -> inSync.addAll(response.inSync()));
        long healthy =
                responses.entrySet().stream()
                        .filter(
                                peer ->
                                        inSync.contains(peer.getKey())
                                                && !peer.getValue().isDiverged())
                        .count();
        responses.clear();
        if (healthy < defaults.with(engine.control().options()).minInSync()) {
            return false;
        }
        if (isMaster && roundsAsMaster++ % ROUNDS_PER_HAND_OVER == 0) {
            engine.control().handOver();
        }
        return !isMaster;
    }
}
