/**
 * Measures the storage of topics and JMS destinations, and refuses the producers of those that use
 * too much (docs/design/storage.md#storage-use-and-a-full-disk). Everything is derived from the
 * applied state; nothing is logged.
 */
@NullMarked
package io.waystation.broker.group.storage;

import org.jspecify.annotations.NullMarked;
