/**
 * The state of a group. {@link io.waystation.broker.group.state.GroupState} is a function of the
 * committed log, {@link io.waystation.broker.group.state.Overlay} adds the master's unapplied
 * writes, and {@link io.waystation.broker.group.state.GroupView} is what readers see.
 */
@NullMarked
package io.waystation.broker.group.state;

import org.jspecify.annotations.NullMarked;
