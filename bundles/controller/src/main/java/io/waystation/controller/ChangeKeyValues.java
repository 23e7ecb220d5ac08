package io.waystation.controller;

import io.waystation.controller.conversion.SharedLimits;

import org.jspecify.annotations.Nullable;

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
 * @param formerLimits the limits that the voters check when they apply an old command. Null in a
 *     new one, whose sender has checked them
 */
public record ChangeKeyValues(
        long requestId,
        long expectedRevision,
        Map<String, String> changes,
        @Nullable SharedLimits formerLimits)
        implements ControllerCommand {

    public ChangeKeyValues {
        changes = Collections.unmodifiableMap(new TreeMap<>(changes));
    }

    public ChangeKeyValues(long requestId, long expectedRevision, Map<String, String> changes) {
        this(requestId, expectedRevision, changes, null);
    }

    /** Omits the values, which may be secrets and must not be logged. */
    @Override
    public String toString() {
        return "ChangeKeyValues[expectedRevision=%d, keys=%s]"
                .formatted(expectedRevision, changes.keySet());
    }
}
