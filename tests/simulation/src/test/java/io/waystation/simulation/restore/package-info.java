/** Restores running clusters and standalone nodes, which consist of embedded nodes. */
package io.waystation.simulation.restore;
