package io.waystation.spi.cluster;

import io.waystation.spi.WaystationException;
import io.waystation.spi.text.Text;

import org.osgi.annotation.versioning.ProviderType;

import java.util.Optional;
import java.util.OptionalInt;

/**
 * The active feature level and the id of this node's cluster. Available from {@code
 * NodeTransport.features()} and {@code NodeEnvironment.features()}. Thread-safe and non-blocking;
 * cheap enough to query per request.
 *
 * <p>Check the level before <em>writing or sending</em> a format that an earlier release cannot
 * read. Never check it when reading or applying: nodes learn of a new level at slightly different
 * times. The level can rise while a node runs, but never falls.
 */
@ProviderType
public interface ClusterFeatures {

    /**
     * Returns an instance that reports the latest feature level and no cluster id. This is the
     * default for code that runs outside a node, such as unit tests.
     */
    static ClusterFeatures latest() {
        return new FixedFeatures(FeatureLevel.LATEST, null, OptionalInt.empty());
    }

    /**
     * Returns an instance with a constant feature level and cluster id, for tests and simulations.
     */
    static ClusterFeatures fixed(FeatureLevel level, ClusterId id) {
        return new FixedFeatures(level, id, OptionalInt.empty());
    }

    /** Like {@link #fixed}, for a cluster whose data was {@linkplain #convertedFrom converted}. */
    static ClusterFeatures converted(int fromLevel, ClusterId id) {
        return new FixedFeatures(FeatureLevel.BASE, id, OptionalInt.of(fromLevel));
    }

    /** Returns the active feature level, which is at least {@link FeatureLevel#BASE}. */
    FeatureLevel level();

    /**
     * Returns the cluster id, or empty while this node {@linkplain #isJoining is joining}. An id
     * that is not {@linkplain #isIdConfirmed confirmed} is replaced if it differs from the
     * controller's.
     */
    Optional<ClusterId> clusterId();

    /** Returns whether this node is new or emptied, and has yet to join or form a cluster. */
    boolean isJoining();

    /**
     * Returns the level from which the data was raised to {@link FeatureLevel#BASE}, or empty if it
     * was not. The result outlasts restarts, so that an interrupted conversion can be completed.
     */
    OptionalInt convertedFrom();

    /** Returns whether the data was {@linkplain #convertedFrom raised} from any level. */
    default boolean isConverted() {
        return convertedFrom().isPresent();
    }

    /** Returns whether this cluster or standalone node was created by the first release. */
    boolean isUpgradedFromFirstRelease();

    /**
     * Returns whether this node has lost its data and has not reached its cluster's controller yet.
     * Such a node must wait for the existing controller instead of bootstrapping a new one.
     */
    boolean isRejoining();

    /** Returns whether this node refuses peers that have another cluster id. */
    default boolean isIdConfirmed() {
        return clusterId().isPresent();
    }

    /**
     * Returns whether the given feature level is active, so that data may be written and sent in
     * the formats that it introduced.
     */
    default boolean isEnabled(FeatureLevel required) {
        return level().isAtLeast(required);
    }

    /**
     * Returns the error for a feature that requires a higher feature level than the active one.
     *
     * @param feature the feature's name, such as {@code "A DR link"}; it starts the message
     */
    default Text obstacle(FeatureLevel required, String feature) {
        return Text.of(
                "FEATURE_LEVEL_REQUIRED",
                "{0} requires feature level {1}, but the cluster is at level {2}. Upgrade all"
                        + " nodes, then run 'waystation cluster finalize-upgrade'.",
                feature,
                required,
                level());
    }

    /**
     * Checks that this node is not {@linkplain #isJoining joining}.
     *
     * @throws WaystationException ({@code ERROR}) if it is
     */
    default void requireJoined(String feature) {
        if (isJoining()) {
            throw new WaystationException(
                    WaystationException.Category.ERROR,
                    Text.of(
                            "NODE_JOINING",
                            "{0} requires a node that has joined its cluster. Start all nodes and"
                                    + " check 'waystation cluster status'.",
                            feature));
        }
    }

    /**
     * Checks that the cluster has enabled the required feature level.
     *
     * @throws WaystationException ({@code ERROR}) with the {@link #obstacle} if the level is not
     *     enabled
     */
    default void require(FeatureLevel required, String feature) {
        if (!isEnabled(required)) {
            throw new WaystationException(
                    WaystationException.Category.ERROR, obstacle(required, feature));
        }
    }
}
