package io.waystation.controller;

import io.waystation.spi.GroupName;

/** A command that adds a report to a group's election history. It does not affect mastership. */
public record RecordElection(GroupName group, Election election) implements ControllerCommand {}
