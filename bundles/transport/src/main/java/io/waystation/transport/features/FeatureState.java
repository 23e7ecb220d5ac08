package io.waystation.transport.features;

import io.waystation.spi.cluster.ClusterId;
import io.waystation.spi.cluster.FeatureLevel;
import io.waystation.transport.conversion.FirstRelease;

import java.util.Comparator;
import java.util.Optional;

/**
 * The feature level and cluster id that a node stores and announces to its peers.
 *
 * @param level the active feature level; while {@link Stage#JOINING}, the level that the node
 *     proposes
 * @param id the cluster id; while {@link Stage#JOINING}, the id that the node proposes
 * @param createdMs when the id was generated, in milliseconds since the epoch, or {@link
 *     #UNKNOWN_CREATION_MS}
 * @param isConfirmed whether the rest of the cluster is known to have the same id. Only confirmed
 *     ids distinguish clusters, because the nodes of a converted cluster can start with different
 *     ones
 * @param convertedFrom the level from which the data was raised when it was opened, or 0
 */
public record FeatureState(
        Stage stage,
        FeatureLevel level,
        ClusterId id,
        long createdMs,
        boolean isConfirmed,
        int convertedFrom) {

    public FeatureState(Stage stage, FeatureLevel level, ClusterId id, long createdMs) {
        this(stage, level, id, createdMs, false, 0);
    }

    /** The creation time of a cluster that did not record it, or has lost the record. */
    public static final long UNKNOWN_CREATION_MS = 0;

    /**
     * Orders states by the creation time of their cluster ids, oldest first. The oldest proposed id
     * wins, so a standalone node that grows into a cluster keeps its id.
     */
    static final Comparator<FeatureState> OLDEST_FIRST =
            Comparator.comparingLong(FeatureState::createdMs)
                    .thenComparing(state -> state.id().value());

    /** The origin of a node's feature level. The names are part of the stored format. */
    public enum Stage {
        /** The node belongs to no cluster. */
        STANDALONE,
        /**
         * The node has not yet determined whether it forms a new cluster or joins an existing one.
         */
        JOINING,
        /** The node is a member of a cluster that was created at this level, or converted to it. */
        MEMBER,
        /**
         * An operator raised the cluster to this feature level by finalizing an upgrade, or
         * restored it at this level.
         */
        FINALIZED
    }

    FeatureLevel activeLevel() {
        return stage == Stage.JOINING ? FeatureLevel.BASE : level;
    }

    Optional<ClusterId> clusterId() {
        return stage == Stage.JOINING ? Optional.empty() : Optional.of(id);
    }

    Optional<ClusterId> confirmedId() {
        return clusterId().filter(_ -> isConfirmed);
    }

    /**
     * Returns this state at {@link FeatureLevel#BASE} or above. A raised state names its former
     * level, from which the other stores complete their conversions.
     */
    FeatureState converted() {
        if (level.isAtLeast(FeatureLevel.BASE)) {
            return this;
        }
        // Nodes adopt a finalized level, and this one must not raise a peer that is not upgraded.
        return new FeatureState(
                stage == Stage.FINALIZED ? Stage.MEMBER : stage,
                FeatureLevel.BASE,
                id,
                createdMs,
                isConfirmed && FirstRelease.sharesClusterId(level),
                level.number());
    }

    FeatureState confirmed() {
        return new FeatureState(stage, level, id, createdMs, true, convertedFrom);
    }

    /** Returns whether the two states belong to different clusters. */
    boolean conflictsWith(FeatureState other) {
        return clusterId().isPresent() && other.clusterId().isPresent() && !id.equals(other.id);
    }

    FeatureState with(Stage nextStage, FeatureLevel nextLevel) {
        return new FeatureState(nextStage, nextLevel, id, createdMs, isConfirmed, convertedFrom);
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
                + (convertedFrom > 0 ? "convertedFrom=" + convertedFrom + "\n" : "")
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
                fields.optional("confirmedId").equals(fields.optional("clusterId")),
                fields.optional("convertedFrom").isEmpty()
                        ? 0
                        : fields.level("convertedFrom").number());
    }
}
