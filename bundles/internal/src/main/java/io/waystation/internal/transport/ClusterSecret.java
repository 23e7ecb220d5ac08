package io.waystation.internal.transport;

import io.waystation.spi.NodeId;

import org.osgi.annotation.versioning.ProviderType;

import java.util.Set;
import java.util.function.UnaryOperator;

/**
 * Changes the secret with which this node and its peers authenticate each other. It is {@code
 * cluster.secret} until it is rotated. Thread-safe; only {@link #advance} blocks.
 */
@ProviderType
public interface ClusterSecret {
    /** The name of the file in {@code etc} that holds a rotated secret. */
    String FILE = "cluster.secrets";

    /** The first four bytes of a request for {@link #serveJoins}. */
    int JOIN_MAGIC = 0x5753544a;

    /** The steps of a rotation. All nodes must have taken one before any takes the next. */
    enum Step {
        /** Also accepts peers that prove the new secret. */
        ACCEPT,
        /** Proves the new secret, also on the open connections. */
        USE,
        /** Refuses all other secrets, and closes the connections that depend on one. */
        RETIRE
    }

    /** Returns the connected peers that last proved another secret than this node does. */
    Set<NodeId> peersWithOtherSecret();

    /**
     * Takes a step towards a new secret, and fsyncs it. Idempotent.
     *
     * @return false, without a change, if this is not the secret that was last accepted
     * @throws io.waystation.spi.WaystationException {@code ERROR} if it cannot be stored
     */
    boolean advance(Step step, String secret);

    /**
     * Sets the handler for unauthenticated machines that present a join token at the transport's
     * port. Such a machine sends {@link #JOIN_MAGIC} and its request, and receives the response
     * after the node's hello. Both have a 2-byte length. The handler may block.
     */
    void serveJoins(UnaryOperator<byte[]> handler);
}
