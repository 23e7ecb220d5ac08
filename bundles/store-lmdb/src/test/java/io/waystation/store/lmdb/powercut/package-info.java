/**
 * Test support that records file system operations and simulates the disk states that a power
 * failure can leave.
 */
@NullMarked
package io.waystation.store.lmdb.powercut;

import org.jspecify.annotations.NullMarked;
