package io.waystation.broker.group.lifecycle;

import io.waystation.spi.NodeId;
import io.waystation.spi.env.SerialExecutor;
import io.waystation.spi.replication.ReplicaPorts;
import io.waystation.spi.replication.ReplicationStrategy;

import java.nio.ByteBuffer;

/**
 * Attaches a replication strategy to a group, and forwards messages from the other replicas to that
 * strategy. Thread-safe; never blocks.
 */
public final class StrategyBinding {
    private final ReplicaLifecycle lifecycle;
    private final SerialExecutor executor;

    public StrategyBinding(ReplicaLifecycle lifecycle, SerialExecutor executor) {
        this.lifecycle = lifecycle;
        this.executor = executor;
    }

    /**
     * Starts replicating with the given strategy. A previously attached strategy is detached first.
     */
    public void attach(ReplicationStrategy strategy, ReplicaPorts ports) {
        executor.execute(() -> lifecycle.attach(strategy, ports));
    }

    /**
     * Detaches the strategy, for example because its bundle is stopping. Commands are refused until
     * another strategy is attached; committed messages remain readable.
     */
    public void detach() {
        executor.execute(lifecycle::detach);
    }

    /**
     * Delivers a message from this group's replica on another node. The caller must pass a copy of
     * the message, because it is processed asynchronously.
     */
    public void receive(NodeId from, ByteBuffer message) {
        executor.execute(() -> lifecycle.receive(from, message));
    }

    /** Reports that the connection to this group's replica on another node has closed. */
    public void disconnected(NodeId peer) {
        executor.execute(() -> lifecycle.disconnected(peer));
    }
}
