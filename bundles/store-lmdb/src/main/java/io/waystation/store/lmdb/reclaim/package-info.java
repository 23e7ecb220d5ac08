/**
 * Frees the space of dead entries by rewriting sealed segments as sparse ones, in the background
 * (docs/design/storage.md#sparse-segments). A survey estimates what is live, a plan selects
 * segments, and a rewrite judges each entry exactly.
 */
@NullMarked
package io.waystation.store.lmdb.reclaim;

import org.jspecify.annotations.NullMarked;
