/**
 * Makes a consumer group a reader of a topic in every broker group
 * (docs/design/storage.md#readers). Each master announces its readers, and gives those of other
 * masters a start offset in its own queues.
 */
@NullMarked
package io.waystation.broker.group.readers;

import org.jspecify.annotations.NullMarked;
