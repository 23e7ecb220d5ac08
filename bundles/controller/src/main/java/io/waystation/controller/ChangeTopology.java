package io.waystation.controller;

/**
 * A command that changes the topology and, atomically, the affected groups and configuration
 * values.
 *
 * @param expectedRevision the topology revision that the sender read; at any other revision the
 *     command has no effect
 * @param author recorded if the configuration document changes
 * @param timeMs recorded with the author, in milliseconds since the epoch
 */
public record ChangeTopology(
        long expectedRevision, String author, long timeMs, TopologyChange change)
        implements ControllerCommand {}
