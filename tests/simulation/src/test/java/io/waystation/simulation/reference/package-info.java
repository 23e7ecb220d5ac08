/**
 * Generates the reference pages and the shipped settings file, and checks that they are current.
 */
package io.waystation.simulation.reference;
