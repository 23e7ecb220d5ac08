/** Migrations from real RocketMQ servers. */
@NullMarked
package io.waystation.system.migration;

import org.jspecify.annotations.NullMarked;
