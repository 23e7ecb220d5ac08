package io.waystation.controller;

import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;

/**
 * A command that creates a new revision of the configuration document. The sender validates the
 * values, because voters of different releases must reach the same result.
 *
 * @param requestId a random id by which the sender recognizes its own revision
 * @param author the name shown in the history
 * @param timeMs the sender's wall-clock time, in milliseconds since the epoch
 * @param expectedRevision the revision that the sender read; at any other revision the command has
 *     no effect
 * @param rollsBackTo the revision whose values are restored, or {@link Revision#NONE}
 * @param values the complete new content
 */
public record ReplaceConfiguration(
        long requestId,
        String author,
        long timeMs,
        long expectedRevision,
        long rollsBackTo,
        Map<String, String> values)
        implements ControllerCommand {

    public ReplaceConfiguration {
        values = Collections.unmodifiableMap(new TreeMap<>(values));
    }
}
