/**
 * Creates, verifies and restores backups. A backup is a copy of a store's files with a manifest
 * that lists the size and checksum of each.
 */
@NullMarked
package io.waystation.store.lmdb.backup;

import org.jspecify.annotations.NullMarked;
