package io.waystation.spi.replication;

import io.waystation.spi.GroupName;
import io.waystation.spi.NodeId;
import io.waystation.spi.env.NodeEnvironment;
import io.waystation.spi.env.SerialExecutor;
import io.waystation.spi.log.MessageLog;

import java.util.List;

/**
 * The resources that the broker provides to a replication strategy for running one replica.
 *
 * @param members the group's configured members including this node, with the preferred master
 *     first
 * @param executor the executor to which the group's state is confined; the replica may queue tasks
 *     on it
 * @param log the replica's log; the strategy is its only writer
 * @param forcesToDevice whether durable writes survive a power failure, not only a process crash
 * @param ports the services for communicating with other nodes
 * @param listener the broker's callbacks for the replica's events
 */
public record ReplicaContext(
        GroupName group,
        NodeId node,
        List<NodeId> members,
        NodeEnvironment environment,
        SerialExecutor executor,
        MessageLog log,
        boolean forcesToDevice,
        ReplicaPorts ports,
        ReplicaListener listener) {
    public ReplicaContext {
        members = List.copyOf(members);
    }
}
