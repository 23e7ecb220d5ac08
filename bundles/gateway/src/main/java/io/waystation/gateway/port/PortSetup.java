package io.waystation.gateway.port;

import io.netty.channel.EventLoop;
import io.waystation.gateway.memory.QueueMemory;
import io.waystation.gateway.session.NodeView;
import io.waystation.internal.access.ClientProtocols;
import io.waystation.spi.cluster.ClusterFeatures;
import io.waystation.wire.net.MemoryBudget;

/**
 * What all ports of a node share. Thread-safe.
 *
 * @param acceptor the thread that accepts connections and checks the ports once a second
 */
public record PortSetup(
        NodeView node,
        PortTls tls,
        MemoryBudget budget,
        QueueMemory memory,
        Spool.Space spoolSpace,
        EventLoop acceptor,
        PortChoice choice,
        ClientProtocols protocols,
        ClusterFeatures features,
        Isolation isolation) {}
