package io.waystation.management.service;

import io.waystation.management.rpc.NodeCalls;
import io.waystation.spi.NodeId;
import io.waystation.spi.transport.ChannelListener;
import io.waystation.spi.transport.NodeChannel;
import io.waystation.spi.transport.NodeTransport;

import java.nio.ByteBuffer;

/**
 * Chooses the single node that sends notifications and runs periodic tasks. Among the connected
 * nodes that run a console, the one whose name sorts first is chosen. If there are none, the same
 * rule applies to the nodes without a console. Thread-safe.
 */
final class DutyElection implements ChannelListener, AutoCloseable {
    private final NodeTransport transport;
    private final NodeCalls calls;
    private final boolean hasConsole;

    /**
     * A channel that carries no messages and is used only to classify peers. Nodes with a console
     * and nodes without one open different channels, so a peer that is connected here is of the
     * same kind as this node.
     */
    private final NodeChannel sameKind;

    DutyElection(NodeTransport transport, NodeCalls calls, boolean hasConsole) {
        this.transport = transport;
        this.calls = calls;
        this.hasConsole = hasConsole;
        sameKind = transport.open(hasConsole ? "duty-console" : "duty-api", this);
    }

    /**
     * Returns whether another node takes precedence over this one in the election. Call it only for
     * a node whose management service is connected.
     */
    boolean yieldsTo(NodeId node) {
        // A node that does not serve node calls runs an older release. It must have a console,
        // because in that release only consoles run the management service.
        boolean isPeer =
                sameKind.isConnected(node) || (hasConsole && !calls.isReachable(node.value()));
        return isPeer ? node.compareTo(transport.self()) < 0 : !hasConsole;
    }

    @Override
    public void received(NodeId from, ByteBuffer message) {}

    @Override
    public void disconnected(NodeId peer) {}

    @Override
    public void close() {
        sameKind.close();
    }
}
