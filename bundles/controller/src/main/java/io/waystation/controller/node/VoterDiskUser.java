package io.waystation.controller.node;

import io.waystation.internal.health.DiskActivity;
import io.waystation.internal.health.DiskUser;
import io.waystation.internal.health.WatchedReplica;
import io.waystation.spi.NodeId;
import io.waystation.spi.env.SerialExecutor;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/**
 * Lets a node with a stalled disk withdraw its voter, unless the quorum needs it. Thread-safe.
 *
 * @param voter supplies the running voter without blocking
 */
record VoterDiskUser(Supplier<Optional<VoterHost>> voter) implements DiskUser {
    @Override
    public Map<String, SerialExecutor> executors() {
        return voter.get()
                .map(host -> Map.of("the controller voter", host.executor()))
                .orElse(Map.of());
    }

    @Override
    public Set<NodeId> successors() {
        return quorum();
    }

    @Override
    public Set<NodeId> quorum() {
        return voter.get().map(host -> host.state().voters().nodes()).orElse(Set.of());
    }

    @Override
    public boolean resignLeadership() {
        return voter.get().map(VoterHost::resign).orElse(false);
    }

    @Override
    public List<DiskActivity> activities() {
        return List.of();
    }

    @Override
    public List<WatchedReplica> replicas() {
        return List.of();
    }
}
