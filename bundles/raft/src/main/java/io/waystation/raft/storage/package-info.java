/** Stores SOFAJRaft's log, term and vote in the message log of a Waystation store. */
@NullMarked
package io.waystation.raft.storage;

import org.jspecify.annotations.NullMarked;
