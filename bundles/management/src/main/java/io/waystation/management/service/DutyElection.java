package io.waystation.management.service;

import io.waystation.management.rpc.NodeCalls;
import io.waystation.spi.NodeId;
import io.waystation.spi.transport.ChannelListener;
import io.waystation.spi.transport.NodeChannel;
import io.waystation.spi.transport.NodeTransport;

import java.nio.ByteBuffer;

/**
 * Chooses the node that sends notifications and runs periodic tasks: the first by name among the
 * connected consoles, or among the other nodes if no console is connected. Thread-safe.
 */
final class DutyElection implements ChannelListener, AutoCloseable {
    private final NodeTransport transport;
    private final NodeCalls calls;
    private final boolean hasConsole;

    /**
     * A channel that carries no messages. Its connections reveal the peers that, like this node,
     * have a console or have none.
     */
    private final NodeChannel sameKind;

    DutyElection(NodeTransport transport, NodeCalls calls, boolean hasConsole) {
        this.transport = transport;
        this.calls = calls;
        this.hasConsole = hasConsole;
        sameKind = transport.open(hasConsole ? "duty-console" : "duty-api", this);
    }

    /** Returns whether a node whose management service is connected takes precedence. */
    boolean yieldsTo(NodeId node) {
        // In a release without node calls, only consoles run the management service.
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
