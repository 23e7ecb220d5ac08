package io.waystation.controller;

import io.waystation.spi.cluster.FeatureLevel;

import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;

/**
 * A command that updates entries of the key-value store that the cluster's consoles share.
 *
 * @param requestId a random id by which the sender recognizes its own change
 * @param expectedRevision the {@link KeyValues} revision that the sender read; at any other
 *     revision the command has no effect
 * @param changes the new values by key; an empty string deletes the entry
 * @param limits the feature level that introduced the limits that apply: 1, 3 or 4. The command
 *     carries this, because voters learn of a new level at different times but must reach the same
 *     verdict
 */
public record ChangeKeyValues(
        long requestId, long expectedRevision, Map<String, String> changes, FeatureLevel limits)
        implements ControllerCommand {

    public ChangeKeyValues {
        changes = Collections.unmodifiableMap(new TreeMap<>(changes));
    }

    /** Creates a command that every release can apply. */
    public ChangeKeyValues(long requestId, long expectedRevision, Map<String, String> changes) {
        this(requestId, expectedRevision, changes, FeatureLevel.V1);
    }

    /** Omits the values, which may be secrets and must not be logged. */
    @Override
    public String toString() {
        return "ChangeKeyValues[expectedRevision=%d, keys=%s]"
                .formatted(expectedRevision, changes.keySet());
    }
}
