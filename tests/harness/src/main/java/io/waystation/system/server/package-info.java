/** Server processes: Waystation, and RocketMQ as the reference. */
@NullMarked
package io.waystation.system.server;

import org.jspecify.annotations.NullMarked;
