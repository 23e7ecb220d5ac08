package io.waystation.controller;

import org.jspecify.annotations.Nullable;

import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;

/**
 * One revision of the configuration document, with its author and changes.
 *
 * @param number the revision number, starting at 1
 * @param requestId the request id of the command that created the revision
 * @param author the name shown in the history
 * @param timeMs the requesting node's wall-clock time, in milliseconds since the epoch
 * @param rolledBackTo the revision whose values were restored, or {@link #NONE}
 * @param changes the changes by key; never empty
 */
public record Revision(
        long number,
        long requestId,
        String author,
        long timeMs,
        long rolledBackTo,
        Map<String, Change> changes) {

    /**
     * The revision number that means "no revision". It is negative because 0 denotes the initial,
     * empty document.
     */
    public static final long NONE = -1;

    /**
     * The change of one value. The old and new values always differ.
     *
     * @param before the old value, or null if the key was added
     * @param after the new value, or null if the key was deleted
     */
    public record Change(@Nullable String before, @Nullable String after) {}

    public Revision {
        changes = Collections.unmodifiableMap(new TreeMap<>(changes));
    }
}
