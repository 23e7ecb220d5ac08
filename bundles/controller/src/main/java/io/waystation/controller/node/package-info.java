/**
 * Runs the controller in a real node. This package supplies the threads, clocks, transport, Raft
 * group and H2 database that the state machine and the protocol need, registers the OSGi services,
 * and repairs or recovers damaged voters.
 */
@NullMarked
package io.waystation.controller.node;

import org.jspecify.annotations.NullMarked;
