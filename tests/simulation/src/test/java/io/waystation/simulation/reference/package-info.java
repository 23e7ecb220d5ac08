/**
 * Generates the reference pages and the shipped settings file, and checks that the copies in the
 * repository are up to date.
 */
package io.waystation.simulation.reference;
