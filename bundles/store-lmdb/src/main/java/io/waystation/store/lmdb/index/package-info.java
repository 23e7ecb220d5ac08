/**
 * The in-memory indexes that map queue offsets and keys to log positions until they are flushed to
 * LMDB.
 */
@NullMarked
package io.waystation.store.lmdb.index;

import org.jspecify.annotations.NullMarked;
