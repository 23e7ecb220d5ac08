/**
 * Manages a replica's local data other than its log: its identity, its quarantine, store rebuilds
 * from a peer, and restores.
 */
@NullMarked
package io.waystation.broker.replica;

import org.jspecify.annotations.NullMarked;
