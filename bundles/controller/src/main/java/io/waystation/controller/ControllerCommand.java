package io.waystation.controller;

/**
 * What can be asked of the controller; becomes true, or comes to nothing, in the order of its log.
 */
public sealed interface ControllerCommand
        permits GroupCommand,
                ReplaceConfiguration,
                ChangeKeyValues,
                ChangeVoters,
                NoteElection,
                ChangeTopology {}
