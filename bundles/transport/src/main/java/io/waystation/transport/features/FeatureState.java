package io.waystation.transport.features;

import io.waystation.spi.cluster.ClusterId;
import io.waystation.spi.cluster.FeatureLevel;

import java.util.Comparator;
import java.util.Optional;

/**
 * The feature level and cluster id that a node stores and announces to its peers.
 *
 * @param level the active feature level; while {@link Stage#JOINING}, the level that the node
 *     proposes
 * @param id the cluster id; if the active level is below 2, the id that the node proposes
 * @param createdMs when the id was generated, in milliseconds since the epoch, or {@link
 *     #FIRST_RELEASE_MS}
 * @param isConfirmed whether the rest of the cluster is known to have the same id. Waystation's
 *     second release could leave the nodes of one cluster with different ids, so only confirmed ids
 *     distinguish clusters
 */
record FeatureState(
        Stage stage, FeatureLevel level, ClusterId id, long createdMs, boolean isConfirmed) {

    FeatureState(Stage stage, FeatureLevel level, ClusterId id, long createdMs) {
        this(stage, level, id, createdMs, false);
    }

    /**
     * The placeholder creation time of a cluster that was created by the first release, which did
     * not record the time.
     */
    static final long FIRST_RELEASE_MS = 0;

    /**
     * Orders states by the creation time of their cluster ids, oldest first. The oldest proposed id
     * wins, so a standalone node that grows into a cluster keeps its id.
     */
    static final Comparator<FeatureState> OLDEST_FIRST =
            Comparator.comparingLong(FeatureState::createdMs)
                    .thenComparing(state -> state.id().value());

    /** The origin of a node's feature level. The names are part of the stored format. */
    enum Stage {
        /** The node belongs to no cluster. */
        STANDALONE,
        /**
         * The node has not yet determined whether it forms a new cluster or joins an existing one.
         */
        JOINING,
        /**
         * The node is a member of a cluster that has had this feature level since it was created.
         */
        MEMBER,
        /**
         * An operator raised the cluster to this feature level by finalizing an upgrade, or
         * restored it at this level.
         */
        FINALIZED
    }

    FeatureLevel activeLevel() {
        return stage == Stage.JOINING ? FeatureLevel.V1 : level;
    }

    Optional<ClusterId> clusterId() {
        return activeLevel().isAtLeast(FeatureLevel.V2) ? Optional.of(id) : Optional.empty();
    }

    Optional<ClusterId> confirmedId() {
        return clusterId().filter(_ -> isConfirmed);
    }

    FeatureState confirmed() {
        return new FeatureState(stage, level, id, createdMs, true);
    }

    /** Returns whether the two states belong to different clusters. */
    boolean conflictsWith(FeatureState other) {
        return clusterId().isPresent() && other.clusterId().isPresent() && !id.equals(other.id);
    }

    FeatureState with(Stage nextStage, FeatureLevel nextLevel) {
        return new FeatureState(nextStage, nextLevel, id, createdMs, isConfirmed);
    }

    String encode() {
        return "stage="
                + stage
                + "\nfeatureLevel="
                + level
                + "\nclusterId="
                + id
                + "\ncreatedMs="
                + createdMs
                + "\n"
                // Store the confirmation as a second copy of the id. If either copy is damaged, the
                // two differ and the id counts as unconfirmed.
                + (isConfirmed ? "confirmedId=" + id + "\n" : "");
    }

    static FeatureState decode(Fields fields) {
        return new FeatureState(
                fields.get("stage", Stage::valueOf),
                fields.level("featureLevel"),
                fields.get("clusterId", ClusterId::new),
                fields.get("createdMs", Long::valueOf),
                fields.optional("confirmedId").equals(fields.optional("clusterId")));
    }
}
