/**
 * The size of each queue from any offset. The sizes are derived from the messages, local to a
 * replica, and cached in a file that can be lost without harm
 * (docs/design/storage.md#storage-use-and-a-full-disk).
 */
@NullMarked
package io.waystation.store.lmdb.size;

import org.jspecify.annotations.NullMarked;
