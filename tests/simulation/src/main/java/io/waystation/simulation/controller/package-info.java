/**
 * Runs the controller's logic on an idealised consensus. Commands are totally ordered whenever a
 * majority of the voters is reachable. Voters apply them with a lag, and can crash or be
 * partitioned.
 */
@NullMarked
package io.waystation.simulation.controller;

import org.jspecify.annotations.NullMarked;
