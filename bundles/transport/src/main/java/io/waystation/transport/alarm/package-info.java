/** The node alarms that the transport raises. */
@NullMarked
package io.waystation.transport.alarm;

import org.jspecify.annotations.NullMarked;
