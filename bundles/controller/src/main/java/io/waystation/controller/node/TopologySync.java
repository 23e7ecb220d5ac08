package io.waystation.controller.node;

import io.waystation.controller.ControllerState;
import io.waystation.controller.TopologyChange;
import io.waystation.controller.TopologyRules;
import io.waystation.controller.protocol.NodeMastership;
import io.waystation.spi.cluster.ClusterFeatures;
import io.waystation.spi.cluster.ClusterId;
import io.waystation.spi.env.NodeEnvironment;
import io.waystation.spi.env.SerialExecutor;
import io.waystation.spi.topology.Topology;
import io.waystation.spi.transport.PeerDirectory;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;

/**
 * Registers this node with the controller and keeps its copy of the topology current. It changes
 * nothing below feature level 2. Runs on its own executor.
 */
final class TopologySync implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(TopologySync.class);
    private static final long INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(500);
    private static final int TASKS_MAX = 16;

    private final LocalTopology local;
    private final NodeMastership controller;
    private final PeerDirectory peers;
    private final ClusterFeatures features;
    private final SerialExecutor executor;
    private String lastProblem = "";

    TopologySync(
            LocalTopology local,
            NodeMastership controller,
            PeerDirectory peers,
            NodeEnvironment environment) {
        this.local = local;
        this.controller = controller;
        this.peers = peers;
        features = environment.features();
        peers.forget(local.current().removedNodes());
        executor = environment.executor("topology", TASKS_MAX);
        executor.execute(this::poll);
    }

    private void poll() {
        // A cluster has an id only from feature level 2 on.
        if (features.clusterId().isEmpty() && !features.isRejoining()) {
            executor.schedule(INTERVAL_NS, this::poll);
            return;
        }
        controller
                .admin()
                .view()
                .thenComposeAsync(view -> follow(view.state()), executor::execute)
                .whenCompleteAsync(
                        (_, failure) -> {
                            if (failure != null) {
                                LOG.debug(
                                        "Failed to synchronize the topology: {}",
                                        failure.toString());
                            }
                            executor.schedule(INTERVAL_NS, this::poll);
                        },
                        executor::execute);
    }

    private CompletionStage<?> follow(ControllerState state) {
        peers.followController(state.topology().clusterId());
        Optional<ClusterId> cluster = features.clusterId();
        return cluster.isEmpty()
                ? CompletableFuture.completedStage(state)
                : reconcile(state, cluster.get());
    }

    private CompletionStage<?> reconcile(ControllerState state, ClusterId cluster) {
        String author = local.self().id().value();
        Topology copy = local.current();
        if (copy.clusterId().equals(cluster.value())
                && copy.revision() > state.topology().revision()) {
            // This has no effect if the response merely came from a deposed leader.
            return controller.topology().change(author, new TopologyChange.Restore(copy));
        }
        adopt(state.topology());
        TopologyChange register =
                new TopologyChange.RegisterNode(cluster.value(), local.self(), local.seeds());
        Optional<String> refusal = TopologyRules.refusal(state, register);
        refusal.ifPresent(this::report);
        return refusal.isPresent() || TopologyRules.isApplied(state, register)
                ? CompletableFuture.completedStage(state)
                : controller.topology().change(author, register);
    }

    private void adopt(Topology topology) {
        try {
            if (!topology.isEmpty()) {
                local.update(topology);
            }
        } catch (IOException e) {
            report("Cannot store the cluster topology; will retry: " + e);
        }
        peers.forget(topology.removedNodes());
    }

    private void report(String problem) {
        if (!problem.equals(lastProblem)) {
            LOG.warn("{}", problem);
        }
        lastProblem = problem;
    }

    @Override
    public void close() {
        executor.close();
    }
}
