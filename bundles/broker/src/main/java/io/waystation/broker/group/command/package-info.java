/** How a command reaches the group's executor, and how its outcome is reported to the caller. */
@NullMarked
package io.waystation.broker.group.command;

import org.jspecify.annotations.NullMarked;
