/**
 * LMDB environments that can be closed safely during concurrent reads, their transactions, and the
 * checks that keep LMDB from accessing damaged pages.
 */
@NullMarked
package io.waystation.store.lmdb.env;

import org.jspecify.annotations.NullMarked;
