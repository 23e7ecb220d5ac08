/**
 * Supports log retention with trim holds, protection against clock jumps, and alarms about unread
 * messages.
 */
@NullMarked
package io.waystation.broker.group.retention;

import org.jspecify.annotations.NullMarked;
