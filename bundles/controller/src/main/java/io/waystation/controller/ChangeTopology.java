package io.waystation.controller;

/**
 * Changes the topology and, in the same step, the affected groups and configuration values.
 * Requires feature level 2.
 *
 * @param expectedRevision of the topology; the command has no effect on another one
 * @param author recorded if the configuration document changes
 * @param timeMs recorded with the author, in milliseconds since the epoch
 */
public record ChangeTopology(
        long expectedRevision, String author, long timeMs, TopologyChange change)
        implements ControllerCommand {}
