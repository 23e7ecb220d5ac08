package io.waystation.controller.node;

import io.waystation.controller.ControllerState;
import io.waystation.controller.TopologyChange;
import io.waystation.controller.TopologyRules;
import io.waystation.controller.admin.MetadataListener;
import io.waystation.controller.admin.MetadataSnapshot;
import io.waystation.controller.admin.TopologyAdmin;
import io.waystation.internal.topology.Topology;
import io.waystation.internal.transport.PeerDirectory;
import io.waystation.spi.cluster.ClusterFeatures;
import io.waystation.spi.cluster.ClusterId;
import io.waystation.spi.text.Text;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Registers this node with the controller and keeps its copy of the topology current. Not
 * thread-safe.
 */
final class TopologySync implements MetadataListener {
    private static final Logger LOG = LoggerFactory.getLogger(TopologySync.class);

    private final LocalTopology local;
    private final TopologyAdmin controller;
    private final PeerDirectory peers;
    private final ClusterFeatures features;
    private CompletableFuture<?> lastChange = CompletableFuture.completedFuture(Topology.EMPTY);
    private String lastProblem = "";

    TopologySync(
            LocalTopology local,
            TopologyAdmin controller,
            PeerDirectory peers,
            ClusterFeatures features) {
        this.local = local;
        this.controller = controller;
        this.peers = peers;
        this.features = features;
        peers.forget(local.current().removedNodes());
    }

    @Override
    public void onSnapshot(MetadataSnapshot snapshot) {
        // A joining node has no cluster id under which to register.
        if (features.clusterId().isEmpty() && !features.isRejoining()) {
            return;
        }
        peers.followController(snapshot.topology().clusterId());
        features.clusterId().ifPresent(cluster -> reconcile(snapshot.state(), cluster));
    }

    private void reconcile(ControllerState state, ClusterId cluster) {
        Topology copy = local.current();
        if (copy.clusterId().equals(cluster.value())
                && copy.revision() > state.topology().revision()) {
            // This node's copy of the topology is newer than the controller's, so the controller
            // may have lost data. If the snapshot was merely a stale one from a deposed leader, the
            // restore has no effect.
            submit(new TopologyChange.Restore(copy));
            return;
        }
        adopt(state.topology());
        TopologyChange register =
                new TopologyChange.RegisterNode(cluster.value(), local.self(), local.seeds());
        Optional<Text> refusal = TopologyRules.refusal(state, register);
        refusal.map(Text::toString).ifPresent(this::report);
        if (refusal.isEmpty() && !TopologyRules.isApplied(state, register)) {
            submit(register);
        }
    }

    /**
     * Submits a change unless another is in flight. A skipped change is submitted after a later
     * snapshot if it is still needed.
     */
    private void submit(TopologyChange change) {
        if (lastChange.isDone()) {
            lastChange =
                    controller
                            .change(local.self().id().value(), change)
                            .whenComplete((_, failure) -> {
                                if (failure != null) {
                                    LOG.debug(
                                            "Failed to synchronize the topology: {}",
                                            failure.toString());
                                }
                            })
                            .toCompletableFuture();
        }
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
}
