package io.waystation.controller;

/**
 * A command for the controller's state machine. Commands are applied or rejected in the order of
 * the controller's Raft log.
 */
public sealed interface ControllerCommand
        permits GroupCommand,
                ReplaceConfiguration,
                ChangeKeyValues,
                ChangeVoters,
                RecordElection,
                ChangeTopology {}
