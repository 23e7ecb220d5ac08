/**
 * The primary's decision when to wait for its mirror. The broker enforces the mode that its log
 * names. {@link io.waystation.drlink.sync.ModeController} changes that mode, and {@link
 * io.waystation.drlink.lease} keeps a mirror from taking over while it may lack acknowledged
 * writes.
 *
 * <p>The package does no I/O and takes its clock as an argument, so that simulations can run it.
 */
@NullMarked
package io.waystation.drlink.sync;

import org.jspecify.annotations.NullMarked;
