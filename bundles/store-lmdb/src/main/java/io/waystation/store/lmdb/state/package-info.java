/**
 * The key-value state that is derived from the log. Changes are buffered in memory and then flushed
 * to an LMDB environment.
 */
@NullMarked
package io.waystation.store.lmdb.state;

import org.jspecify.annotations.NullMarked;
