/** Tests of a real broker at and beyond its limits. */
package io.waystation.simulation.limits;
