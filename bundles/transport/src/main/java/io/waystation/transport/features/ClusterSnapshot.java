package io.waystation.transport.features;

import io.waystation.internal.cluster.UpgradeStatus;
import io.waystation.internal.cluster.UpgradeStatus.NodeLevels;
import io.waystation.spi.NodeId;
import io.waystation.spi.cluster.ClusterId;
import io.waystation.spi.cluster.FeatureLevel;
import io.waystation.spi.text.Text;
import io.waystation.transport.features.FeatureState.Stage;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * A node's view of the feature levels and cluster ids in its cluster at one instant. It computes
 * the node's next {@link FeatureState}, and performs no I/O.
 *
 * @param own this node's state and all nodes known to it
 * @param supported the highest feature level that each connected node supports, including this one
 * @param announced the last announcement of each connected node, including this one
 */
record ClusterSnapshot(
        Announcement own,
        Map<NodeId, FeatureLevel> supported,
        Map<NodeId, Announcement> announced) {

    private static final Comparator<FeatureState> BY_LEVEL =
            Comparator.comparingInt(state -> state.level().number());

    /**
     * Returns the {@link FeatureState} that this node must adopt based on its peers' announcements,
     * or its current state if no change is needed.
     */
    FeatureState next() {
        FeatureState current = own.state();
        if (current.stage() == Stage.JOINING) {
            return join();
        }
        // Adopt a higher feature level only from a peer on which an operator has finalized the
        // upgrade. Otherwise a new node that was created at a higher level would upgrade the
        // cluster just by connecting.
        return states().filter(
                        state -> state.stage() == Stage.FINALIZED && !state.conflictsWith(current))
                .filter(state -> !current.level().isAtLeast(state.level()))
                .filter(state -> FeatureLevel.LATEST.isAtLeast(state.level()))
                .max(BY_LEVEL)
                .orElse(current);
    }

    /**
     * Returns the next state of a node that is rejoining its cluster after losing its data. Such a
     * node never creates a new cluster on its own. It accepts a different cluster id only if none
     * of its peers has the id that it recorded before the loss.
     */
    FeatureState rejoin(Optional<ClusterId> recorded) {
        Optional<FeatureState> member =
                states().filter(state -> recorded.isPresent() && state.clusterId().equals(recorded))
                        .filter(state -> FeatureLevel.LATEST.isAtLeast(state.level()))
                        .max(BY_LEVEL);
        boolean isWaiting =
                own.nodes().size() == 1
                        || (recorded.isPresent() && !announced.keySet().containsAll(own.nodes()));
        return member.orElseGet(() -> isWaiting ? own.state() : join());
    }

    /** Returns whether no connected node is a member of a cluster yet. */
    boolean areAllJoining() {
        return states().allMatch(state -> state.stage() == Stage.JOINING);
    }

    /**
     * Returns the state that reconciles an unconfirmed cluster id with the controller's id. The
     * node first adopts the controller's id, and confirms it once a majority of the nodes has it.
     */
    FeatureState following(ClusterId controllerId) {
        FeatureState current = own.state();
        if (current.clusterId().isEmpty() || current.isConfirmed()) {
            return current;
        }
        List<FeatureState> holders =
                states().filter(state -> state.clusterId().equals(Optional.of(controllerId)))
                        .toList();
        if (current.id().equals(controllerId)) {
            return 2 * holders.size() > own.nodes().size() ? current.confirmed() : current;
        }
        long createdMs = holders.isEmpty() ? current.createdMs() : holders.getFirst().createdMs();
        return new FeatureState(
                current.stage(),
                current.level(),
                controllerId,
                createdMs,
                false,
                current.convertedFrom());
    }

    private FeatureState join() {
        Optional<FeatureState> existing =
                states().filter(state -> state.clusterId().isPresent())
                        .max(BY_LEVEL.thenComparing(FeatureState::isConfirmed));
        if (existing.isPresent()) {
            return existing.filter(state -> FeatureLevel.LATEST.isAtLeast(state.level()))
                    .orElse(own.state());
        }
        // Create a new cluster only if all nodes are connected and have identical node lists. Every
        // node then computes the same cluster id and feature level.
        boolean isNewCluster =
                announced.keySet().equals(own.nodes())
                        && announced.values().stream()
                                .allMatch(each -> each.nodes().equals(own.nodes()));
        return isNewCluster
                ? identity().with(Stage.MEMBER, states().min(BY_LEVEL).orElseThrow().level())
                : own.state();
    }

    /**
     * Returns this node's state after an operator has finalized an upgrade, which raises the
     * feature level to the latest one.
     */
    FeatureState finalized() {
        boolean isStandalone = own.state().stage() == Stage.STANDALONE;
        return identity()
                .with(isStandalone ? Stage.STANDALONE : Stage.FINALIZED, FeatureLevel.LATEST);
    }

    /**
     * Returns the announced state that determines the cluster id. This is the state with the oldest
     * established id or, if all nodes are joining, the one with the oldest proposed id.
     */
    private FeatureState identity() {
        return states().filter(state -> state.clusterId().isPresent())
                .min(FeatureState.OLDEST_FIRST)
                .or(() -> states().min(FeatureState.OLDEST_FIRST))
                .orElseThrow();
    }

    private Stream<FeatureState> states() {
        return announced.values().stream().map(Announcement::state);
    }

    private Set<NodeId> knownNodes() {
        Set<NodeId> nodes = new TreeSet<>(own.nodes());
        nodes.addAll(supported.keySet());
        announced.values().forEach(each -> nodes.addAll(each.nodes()));
        return nodes;
    }

    List<Text> blockers(Set<NodeId> ignored) {
        Set<NodeId> nodes = knownNodes();
        List<Text> blockers = new ArrayList<>();
        ignored.stream()
                .sorted()
                .filter(node -> !nodes.contains(node))
                .forEach(node ->
                        blockers.add(
                                Text.of(
                                        "FINALIZE_NOT_A_MEMBER",
                                        "Node {0} is not a member of this cluster.",
                                        node)));
        nodes.forEach(node -> blocker(node, ignored.contains(node)).ifPresent(blockers::add));
        return blockers;
    }

    UpgradeStatus status(Set<NodeId> ignored) {
        return new UpgradeStatus(
                idOf(own.state()),
                own.state().activeLevel().number(),
                FeatureLevel.LATEST.number(),
                knownNodes().stream().map(this::levels).toList(),
                blockers(ignored));
    }

    private Optional<Text> blocker(NodeId node, boolean isIgnored) {
        FeatureLevel level = supported.get(node);
        if (level != null && !level.isAtLeast(FeatureLevel.LATEST)) {
            return Optional.of(
                    Text.of(
                            "FINALIZE_OLDER_RELEASE",
                            "Node {0} runs an older release (feature level {1}): upgrade it first.",
                            node,
                            level));
        }
        Announcement announcement = announced.get(node);
        if (level == null || announcement == null) {
            boolean isAlreadyFinal = own.state().activeLevel().equals(FeatureLevel.LATEST);
            return isIgnored || isAlreadyFinal
                    ? Optional.empty()
                    : Optional.of(
                            Text.of(
                                    "FINALIZE_UNREACHABLE",
                                    "Node {0} is unreachable: start it, or use --ignore-node if it"
                                            + " has been retired.",
                                    node));
        }
        return announcement.state().conflictsWith(identity())
                ? Optional.of(
                        Text.of(
                                "FINALIZE_OTHER_CLUSTER",
                                "Node {0} belongs to another cluster ({1}).",
                                node,
                                announcement.state().id()))
                : Optional.empty();
    }

    private NodeLevels levels(NodeId node) {
        FeatureLevel level = supported.get(node);
        Announcement announcement = announced.get(node);
        if (level != null && announcement != null) {
            FeatureState state = announcement.state();
            return new NodeLevels(
                    node.value(), true, state.activeLevel().number(), level.number(), idOf(state));
        }
        return new NodeLevels(node.value(), false, 0, 0, "");
    }

    private static String idOf(FeatureState state) {
        return state.clusterId().map(ClusterId::value).orElse("");
    }
}
