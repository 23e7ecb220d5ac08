package io.waystation.spi.replication;

import io.waystation.spi.GroupName;
import io.waystation.spi.NodeId;
import io.waystation.spi.env.NodeEnvironment;
import io.waystation.spi.env.SerialExecutor;
import io.waystation.spi.log.MessageLog;

import java.util.List;

/**
 * The resources of a replica.
 *
 * @param members the configured members including this node, preferred master first
 * @param executor the group's executor, which owns its state; the replica may queue tasks on it
 * @param log the replica's log; the strategy is its only writer
 * @param forcesToDevice whether durable writes survive a power failure, not only a process crash
 * @param ports access to other nodes
 * @param listener the broker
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
