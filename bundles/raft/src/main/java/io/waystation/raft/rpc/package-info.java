/** Carries SOFAJRaft's remote procedure calls over a channel of the node transport. */
@NullMarked
package io.waystation.raft.rpc;

import org.jspecify.annotations.NullMarked;
