package io.waystation.bridge.transfer;

import io.waystation.bridge.config.Bridge;
import io.waystation.wire.jms.JmsAddress;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;

/** The bridges of one remote broker, and what they share in memory. Thread-safe. */
public final class Peers {
    final Crossings crossings = new Crossings();

    /** Lets one bridge at a time work with the broker's scheduled messages. */
    final Lock scheduler = new ReentrantLock(true);

    /** The id of this cluster, because several can share a remote broker; empty if it has none. */
    volatile String cluster = "";

    private volatile List<Bridge> bridges = List.of();

    public void update(String clusterId, List<Bridge> current) {
        cluster = clusterId;
        bridges = current.stream().filter(each -> !each.stopped()).toList();
    }

    List<Bridge> all() {
        return bridges;
    }

    /** Returns the bridge that moves a destination of Waystation in a direction, unless paused. */
    Optional<Bridge> moving(JmsAddress local, Bridge.Direction direction) {
        return bridges.stream()
                .filter(each -> each.moves() && each.direction() == direction && each.covers(local))
                .findFirst();
    }

    /** Returns a remote destination's address in Waystation; null if another has taken its name. */
    @Nullable JmsAddress localOf(JmsAddress remote) {
        boolean isTaken = false;
        for (Bridge each : bridges) {
            if (each.localAddress().kind() == remote.kind() && !each.hasPattern()) {
                if (each.remoteDestination().equals(remote.name())) {
                    return each.localAddress();
                }
                isTaken |= each.destination().equals(remote.name());
            }
        }
        return isTaken ? null : remote;
    }

    /** Returns the remote name of a destination of Waystation. */
    String remoteNameOf(JmsAddress local) {
        return bridges.stream()
                .filter(each -> each.covers(local))
                .map(each -> each.remoteNameOf(local))
                .findFirst()
                .orElse(local.name());
    }

    /** Returns the number of the bridges' own subscriptions to a remote topic. */
    long subscriptionsTo(String topic) {
        return bridges.stream()
                .filter(each ->
                        each.movesTopic()
                                && each.movesInbound()
                                && each.remoteDestination().equals(topic))
                .count();
    }
}
