package io.waystation.management.lifecycle.upgrade;

import io.waystation.internal.cluster.UpgradeChoice;

import java.util.List;

/** A feature for which the finalization asks. List it in {@link Upgrades}. Thread-safe. */
interface ChoiceSource {
    /** Returns the choices that are open if the cluster is not finalized. */
    List<UpgradeChoice> open();

    /** Returns whether a setting of this feature has the given explicit value. */
    boolean isSet(String key, String value);

    /**
     * Stores a valid answer as the ordinary setting. It is called just before the level rises, when
     * all nodes run this release. It may block, and throws {@code ManagementException}.
     */
    void store(String key, String value);
}
