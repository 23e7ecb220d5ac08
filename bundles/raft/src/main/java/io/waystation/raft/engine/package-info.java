/** Implements Raft groups and Raft logs with SOFAJRaft. */
@NullMarked
package io.waystation.raft.engine;

import org.jspecify.annotations.NullMarked;
