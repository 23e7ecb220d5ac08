/** The in-memory tail, an off-heap cache of the frames that are not yet in LMDB. */
@NullMarked
package io.waystation.store.lmdb.tail;

import org.jspecify.annotations.NullMarked;
