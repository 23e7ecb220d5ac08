package io.waystation.management.service;

import io.waystation.internal.transport.ChannelListener;
import io.waystation.internal.transport.NodeChannel;
import io.waystation.internal.transport.NodeTransport;
import io.waystation.management.security.secrets.NodeSecrets;
import io.waystation.spi.NodeId;
import io.waystation.spi.alarm.ReplicaAlarm;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Chooses the single node that sends notifications and runs periodic tasks. Among the connected
 * nodes that run a console, the one whose name sorts first is chosen. If there are none, the same
 * rule applies to the nodes without a console. A node that cannot decrypt the stored secrets is
 * chosen only if no other node can. Thread-safe.
 */
final class DutyElection implements ChannelListener, AutoCloseable {
    private final NodeTransport transport;
    private final boolean hasConsole;

    /**
     * Open on every node whose management service runs, which a node call would start. Release
     * 1.2.0 elects among the nodes on the channel of this name, and its messages there are ignored.
     */
    private final NodeChannel running;

    /**
     * A channel that carries no messages and is used only to classify peers. Nodes with a console
     * and nodes without one open different channels, so a peer that is connected here is of the
     * same kind as this node.
     */
    private final NodeChannel sameKind;

    private volatile Set<String> lockedNodes = Set.of();

    DutyElection(NodeTransport transport, boolean hasConsole) {
        this.transport = transport;
        this.hasConsole = hasConsole;
        sameKind = transport.open(hasConsole ? "duty-console" : "duty-api", this);
        running = transport.open("audit", this);
    }

    /** Returns the other nodes whose management service is connected. */
    List<NodeId> peers() {
        return transport.nodes().stream().filter(running::isConnected).toList();
    }

    boolean isOnDuty() {
        return peers().stream().noneMatch(this::yieldsTo);
    }

    /** Learns from the alarms of all nodes which of them cannot decrypt the stored secrets. */
    void observe(Map<String, List<ReplicaAlarm>> alarmsByNode) {
        lockedNodes =
                alarmsByNode.entrySet().stream()
                        .filter(node -> node.getValue().stream().anyMatch(DutyElection::isLock))
                        .map(Map.Entry::getKey)
                        .collect(Collectors.toSet());
    }

    private static boolean isLock(ReplicaAlarm alarm) {
        return alarm.kind().equals(NodeSecrets.LOCKED_ALARM);
    }

    /** Returns whether a peer takes precedence over this node in the election. */
    private boolean yieldsTo(NodeId node) {
        Set<String> locked = lockedNodes;
        boolean isLocked = locked.contains(transport.self().value());
        if (isLocked != locked.contains(node.value())) {
            return isLocked;
        }
        return sameKind.isConnected(node) ? node.compareTo(transport.self()) < 0 : !hasConsole;
    }

    @Override
    public void received(NodeId from, ByteBuffer message) {}

    @Override
    public void disconnected(NodeId peer) {}

    @Override
    public void close() {
        running.close();
        sameKind.close();
    }
}
