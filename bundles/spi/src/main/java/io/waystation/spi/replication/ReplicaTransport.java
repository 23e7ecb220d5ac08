package io.waystation.spi.replication;

import io.waystation.spi.NodeId;

import org.osgi.annotation.versioning.ProviderType;

import java.nio.ByteBuffer;

/** Carries messages between the replicas of one group. Thread-safe; never blocks. */
@ProviderType
@FunctionalInterface
public interface ReplicaTransport {

    /**
     * Sends a message. Messages between two nodes stay in order and are lost only with the
     * connection, which {@link Replica#disconnected} reports at both ends. Connections are
     * re-established automatically.
     *
     * @param message copied before this returns
     * @return false if there is no connection or the send buffer is full
     */
    boolean send(NodeId to, ByteBuffer message);
}
