/** Tracks and logs the active alarms of a replica. */
@NullMarked
package io.waystation.broker.group.alarm;

import org.jspecify.annotations.NullMarked;
