/**
 * Builds a snapshot of another node's store from the local segments that hold the same records, so
 * that only the remaining records are transferred.
 */
@NullMarked
package io.waystation.store.lmdb.assembly;

import org.jspecify.annotations.NullMarked;
