package io.waystation.simulation.controller;

import io.waystation.controller.ControllerCommand;
import io.waystation.controller.ControllerState;

/**
 * Applies a command to the controller's state. Tests replace the real implementation to inject a
 * bug.
 */
@FunctionalInterface
public interface StateTransition {
    ControllerState.Outcome apply(ControllerState state, ControllerCommand command);
}
