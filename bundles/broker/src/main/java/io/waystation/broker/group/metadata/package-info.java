/** Commands that change topics, consumer groups, consumer offsets and queue locks. */
@NullMarked
package io.waystation.broker.group.metadata;

import org.jspecify.annotations.NullMarked;
