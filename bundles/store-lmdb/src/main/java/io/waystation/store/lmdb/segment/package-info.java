/**
 * The segments, which store the committed log in LMDB together with its indexes by queue offset,
 * key and time.
 */
@NullMarked
package io.waystation.store.lmdb.segment;

import org.jspecify.annotations.NullMarked;
