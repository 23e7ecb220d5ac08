package io.waystation.spi.cluster;

import io.waystation.spi.WaystationException;

import org.osgi.annotation.versioning.ProviderType;

import java.util.Optional;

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
     * Returns features with the latest level and no cluster id. This is the default for code that
     * runs outside a node, such as unit tests.
     */
    static ClusterFeatures latest() {
        return new FixedFeatures(FeatureLevel.LATEST, null);
    }

    /** Returns features that never change, for tests and simulations. */
    static ClusterFeatures fixed(FeatureLevel level, ClusterId id) {
        return new FixedFeatures(level, id);
    }

    /** Returns the active feature level. */
    FeatureLevel level();

    /**
     * Returns the cluster id; empty below feature level 2. The id changes in only one case: if an
     * earlier release gave this node an id that differs from the controller's.
     */
    Optional<ClusterId> clusterId();

    /**
     * Returns whether this cluster or standalone node was created by the first Waystation release.
     * The result is reliable only at feature level 2 or higher.
     */
    default boolean isUpgradedFromFirstRelease() {
        return false;
    }

    /**
     * Returns whether this node has lost its data and has not reached its cluster's controller yet.
     * Such a node must not create a controller.
     */
    default boolean isRejoining() {
        return false;
    }

    /** Returns whether the formats of a level may be written and sent. */
    default boolean isEnabled(FeatureLevel required) {
        return level().isAtLeast(required);
    }

    /**
     * Returns the standard error text for a feature whose level is not enabled.
     *
     * @param feature the subject of the sentence, such as {@code "A DR link"}
     */
    default String refusal(FeatureLevel required, String feature) {
        return feature
                + " requires feature level "
                + required
                + ", but the cluster is at level "
                + level()
                + ". Upgrade all nodes, then run 'waystation cluster finalize-upgrade'.";
    }

    /**
     * Checks that a level is enabled.
     *
     * @throws WaystationException ({@code ERROR}) with the text of {@link #refusal} if it is not
     */
    default void require(FeatureLevel required, String feature) {
        if (!isEnabled(required)) {
            throw new WaystationException(
                    WaystationException.Category.ERROR, refusal(required, feature));
        }
    }
}
